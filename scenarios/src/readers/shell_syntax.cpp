#include "scenarios/src/readers/shell_syntax.hpp"

#include <algorithm>
#include <utility>

namespace drydock::readers {
namespace {

constexpr int kShellNestingMax = 32;

class ShellParser {
 public:
  explicit ShellParser(std::string text) : text_(std::move(text)) { take(); }

  std::expected<ShellCommand, std::string> script() {
    ShellCommand all = list();
    if (failed_ || !token_.empty()) return std::unexpected("the shell syntax near " + sign_);
    return all;
  }

 private:
  using Kind = ShellCommand::Kind;

  bool ahead(std::string_view start) const { return text_.compare(at_, start.size(), start) == 0; }
  std::size_t line_end(std::size_t at) const {
    return std::min(text_.find('\n', at), text_.size());
  }
  bool at_any(std::initializer_list<std::string_view> tokens) const {
    return std::ranges::count(tokens, token_) > 0;
  }

  // Returns the current token and reads the next one. The token is empty at the end.
  std::string take() {
    while (ahead(" ") || ahead("\t") || ahead("\\\n")) at_ += ahead("\\") ? 2U : 1U;
    if (ahead("#")) at_ = line_end(at_);
    const std::size_t start = at_;
    for (const std::string_view sign :
         {"&&",  "||", ";;", "<<<", "<<-", "<<", "2>>", "2>&", "2>", "1>>", "1>&", "1>",
          "&>>", "&>", ">>", ">&",  ">",   "<",  ";",   "&",   "|",  "(",   ")",   "\n"}) {
      if (at_ == start && ahead(sign)) at_ += sign.size();
    }
    if (at_ > start && text_[start] != '\n') sign_ = text_.substr(start, at_ - start);
    is_word_ = at_ == start && at_ < text_.size();
    while (is_word_ && at_ < text_.size() && !std::string_view(" \t\n;&|<>()").contains(text_[at_]))
      at_ = shell_part_end(text_, at_);
    return std::exchange(token_, text_.substr(start, at_ - start));
  }
  bool accept(std::string_view token) { return token_ == token && !take().empty(); }
  void fail() {
    failed_ = true;
    at_ = text_.size();
    take();
  }
  void expect(std::string_view token) {
    if (!accept(token)) fail();
  }
  void skip_lines() {
    while (at_any({"\n", ";"})) take();
  }

  ShellCommand list() {
    ShellCommand all;
    for (skip_lines();
         !at_any({"", "then", "elif", "else", "fi", "do", "done", "esac", "}", ")", ";;"});
         skip_lines()) {
      ShellCommand next = joined(Kind::chain);
      if (accept("&")) next = {.kind = Kind::background, .parts = {next}};
      all.parts.push_back(std::move(next));
    }
    return all;
  }

  ShellCommand joined(Kind kind) {
    ShellCommand all{.kind = kind};
    const bool negated = kind == Kind::pipeline && accept("!");
    for (;; skip_lines()) {
      all.parts.push_back(kind == Kind::chain ? joined(Kind::pipeline) : command());
      if (kind == Kind::chain ? !at_any({"&&", "||"}) : token_ != "|") break;
      all.words.push_back(take());
    }
    if (negated) return {.kind = Kind::negation, .parts = {all}};
    return std::move(all.parts.size() == 1 ? all.parts[0] : all);
  }

  ShellCommand command() {
    if (++depth_ > kShellNestingMax) fail();
    ShellCommand result;
    if (at_any({"if", "elif"})) {
      result = branch();
    } else if (at_any({"for", "while", "until"})) {
      result = loop();
    } else if (accept("case")) {
      result = choice();
    } else if (at_any({"{", "("})) {
      const bool braces = take() == "{";
      result = {.kind = braces ? Kind::list : Kind::subshell, .parts = {list()}};
      expect(braces ? "}" : ")");
    } else {
      result = accept("function") ? function(take()) : simple();
    }
    while (redirection(result)) continue;
    --depth_;
    return result;
  }

  ShellCommand branch() {
    take();
    ShellCommand result{.kind = Kind::branch, .parts = {list()}};
    expect("then");
    result.parts.push_back(list());
    const bool nested = token_ == "elif";
    if (nested || accept("else")) result.parts.push_back(nested ? command() : list());
    if (!nested) expect("fi");
    return result;
  }

  ShellCommand loop() {
    ShellCommand result{.kind = Kind::loop};
    const bool counts = take() == "for";
    while (counts && is_word_ && token_ != "do") result.words.push_back(take());
    result.parts.push_back(list());
    expect("do");
    result.parts.push_back(list());
    expect("done");
    return result;
  }

  ShellCommand choice() {
    ShellCommand result{.kind = Kind::choice, .words = {take()}};
    expect("in");
    for (skip_lines(); !failed_ && !accept("esac"); skip_lines()) {
      Words patterns = {take()};
      while (accept("|")) patterns.push_back(take());
      expect(")");
      result.parts.push_back({.words = patterns, .parts = {list()}});
      accept(";;");
    }
    return result;
  }

  ShellCommand function(const std::string& name) {
    if (accept("(")) expect(")");
    skip_lines();
    return {.kind = Kind::function, .words = {name}, .parts = {command()}};
  }

  ShellCommand simple() {
    ShellCommand result{.kind = Kind::simple};
    const bool bracketed = token_ == "[[";
    while (bracketed && !at_any({"]]", ""})) {
      // Parentheses do not end a regular expression.
      const std::size_t end = std::min(text_.find(" ]]", at_), text_.size());
      if (token_ == "=~" && end > at_) {
        result.words.push_back(std::exchange(token_, text_.substr(at_ + 1, end - at_ - 1)));
        at_ = end;
      }
      result.words.push_back(take());
    }
    if (!is_word_ && !redirection(result)) fail();
    while (is_word_ || redirection(result)) {
      // The number of another descriptor, as in 3>FILE.
      if (token_.find_first_not_of("0123456789") == token_.npos && (ahead(">") || ahead("<")))
        fail();
      if (is_word_) result.words.push_back(take());
    }
    return token_ == "(" && result.words.size() == 1 ? function(result.words[0]) : result;
  }

  bool redirection(ShellCommand& command) {
    if (is_word_ || (!token_.contains('<') && !token_.contains('>'))) return false;
    const std::string sign = take();
    const bool of_errors = sign.starts_with('2');
    const bool repeated = sign.contains('<')
                              ? command.document || !command.input.empty()
                              : !(of_errors ? command.errors : command.output).empty();
    if (!is_word_ || sign == "<<<" || repeated ||
        (sign.ends_with('&') && token_ != (of_errors ? "1" : "2"))) {
      fail();
    } else if (sign.starts_with("<<")) {
      command.document = cut_document(token_, sign.ends_with('-'));
    } else if (sign == "<") {
      command.input = token_;
    } else if (of_errors) {
      command.errors = token_;
    } else {
      if (sign.starts_with('&')) command.errors = "1";
      command.output = sign.ends_with('&') ? "/dev/null" : token_;
      command.appends = sign.ends_with(">>");
    }
    take();
    return true;
  }

  // Removes the here-document that starts on the next line from the text, and returns it.
  std::string cut_document(std::string last, bool without_tabs) {
    const bool quoted = std::erase(last, '\'') + std::erase(last, '"') + std::erase(last, '\\') > 0;
    const std::size_t start = line_end(at_);
    std::size_t end = start;
    std::string document;
    while (end < text_.size()) {
      std::string line = text_.substr(end + 1, line_end(end + 1) - end - 1);
      end += line.size() + 1;
      if (without_tabs) line.erase(0, line.find_first_not_of('\t'));
      if (line == last) break;
      for (const char c : line + '\n') {
        if (quoted && std::string_view("$`\\").contains(c)) document += '\\';
        document += c;
      }
    }
    text_.erase(start, end - start);
    return document;
  }

  std::string text_;
  std::size_t at_ = 0;  // The index after `token_`.
  std::string token_;
  std::string sign_ = "the start";  // The last operator. A word may be a secret.
  bool is_word_ = false;
  bool failed_ = false;
  int depth_ = 0;
};

}  // namespace

std::size_t shell_part_end(std::string_view text, std::size_t at, int depth) {
  if (text[at] == '\\') return std::min(at + 2, text.size());
  const bool dollar = text.substr(at, 2) == "$(" || text.substr(at, 2) == "${";
  if (!dollar && !std::string_view("'\"`(").contains(text[at])) return at + 1;
  if (depth > kShellNestingMax) return text.size();
  if (dollar) ++at;
  const char close = text[at] == '(' ? ')' : text[at] == '{' ? '}' : text[at];
  for (++at; at < text.size() && text[at] != close;) {
    const bool nests = close == ')' || (close != '\'' && text[at] != '\'' && text[at] != '(');
    at = nests ? shell_part_end(text, at, depth + 1) : at + 1;
  }
  return std::min(at + 1, text.size());
}

std::expected<ShellCommand, std::string> parse_shell(std::string text) {
  std::erase(text, '\r');
  return ShellParser(std::move(text)).script();
}

}  // namespace drydock::readers
