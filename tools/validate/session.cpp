#include "tools/validate/session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace drydock::validate {

std::string WrongAnswer::text() const {
  return fmt::format("`{}` returned `{}` instead of `{}`.", exchange.line, exchange.answer,
                     expected);
}

Task<std::string> Session::run(std::string line) {
  if (broken()) co_return std::string(kLost);
  Path& path = *paths_.at(static_cast<std::size_t>(line.at(0) - 'A'));
  const std::string command = line.substr(2);
  cached_ = cached_ || command.starts_with("cached-");
  std::string answer = co_await path.run(command);
  lost_ = lost_ || answer == kLost;
  if (command == "report") co_return with_letters(answer);
  const std::optional<std::int64_t> number = number_in(answer);
  if (command != "generation" || !number) co_return answer;
  co_return std::to_string(static_cast<std::uint32_t>(*number - first_generation_));
}

Task<void> Session::look_for_other_hosts() {
  while (hosts_.size() < paths_.size()) {
    const std::string host(1, static_cast<char>('A' + hosts_.size()));
    std::string identifier = co_await run(host + " host");
    hosts_.push_back(std::move(identifier));
  }
  const std::string report = co_await run("A report");
  for (const std::string& word : split(report, ' ')) {
    // The hosts of the paths have one letter, and the others keep their identifiers.
    const std::size_t length = word.find('=');
    if (length != std::string::npos && length > 1) other_host_seen_ = true;
  }
}

Task<void> Session::reset() {
  co_await look_for_other_hosts();
  co_await run("A wipe");
  const bool cached = std::exchange(cached_, false);
  for (std::size_t i = 0; cached && i < paths_.size(); ++i) {
    const std::string host(1, static_cast<char>('A' + i));
    co_await run(host + " purge");
    // Linux reports a refused writeback to the next flush, which must not be one of a script.
    co_await run(host + " flush");
  }
  first_generation_ = 0;
  const std::string generation = co_await run("A generation");
  first_generation_ = number_in(generation).value_or(0);
}

Task<std::optional<WrongAnswer>> Session::expect(std::string script) {
  const std::vector<std::string> lines = split(script, ';');
  for (const std::string& line : lines) {
    const std::size_t arrow = line.find(" => ");
    WrongAnswer wrong;
    wrong.expected = arrow == std::string::npos ? std::string("ok") : line.substr(arrow + 4);
    wrong.exchange.line = line.substr(0, arrow);
    const std::string answer = co_await run(wrong.exchange.line);
    wrong.exchange.answer = answer;
    if (std::ranges::count(split(wrong.expected, '|'), answer) == 0) co_return wrong;
  }
  co_return std::nullopt;
}

Task<Transcript> Session::record(std::string script) {
  co_await reset();
  const std::vector<std::string> lines = split(script, ';');
  Transcript transcript;
  for (const std::string& line : lines) {
    std::string answer = co_await run(line);
    transcript.push_back(Exchange{line, std::move(answer)});
  }
  co_return transcript;
}

std::string Session::with_letters(const std::string& report) const {
  std::vector<std::string> words = split(report, ' ');
  for (std::string& word : words) {
    const std::size_t length = word.find('=');
    const auto host = std::ranges::find(hosts_, word.substr(0, length));
    if (host == hosts_.end()) continue;
    word.replace(0, length, 1, static_cast<char>('A' + (host - hosts_.begin())));
  }
  if (!words.empty()) std::sort(words.begin() + 1, words.end());
  return fmt::format("{}", fmt::join(words, " "));
}

}  // namespace drydock::validate
