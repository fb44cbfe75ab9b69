#include "scenarios/src/drill/line_pattern.hpp"

#include <boost/regex.hpp>
#include <utility>

namespace drydock::scenarios {

struct LinePattern::Compiled {
  boost::regex expression;
};

LinePattern::LinePattern(const std::string& pattern) try
    : compiled_(std::make_shared<Compiled>(boost::regex(pattern))) {
} catch (const boost::regex_error& error) {
  const std::string why = error.what();
  throw std::invalid_argument(why.substr(0, why.find(".  The error occurred")));
}

std::optional<LinePattern::Match> LinePattern::find(const std::string& line) const {
  boost::smatch found;
  if (!boost::regex_search(line, found, compiled_->expression)) return std::nullopt;
  if (!has_captures()) return Match{found.str(), ""};
  const boost::ssub_match& group = found["group"];
  Match match{group.str(), group.str()};
  for (int i = 1; std::cmp_less(i, found.size()); ++i) {
    if (&found[i] != &group && found[i].matched)
      match.key += (match.key.empty() ? "" : " ") + found.str(i);
  }
  const auto rest = boost::match_not_null | boost::match_prev_avail | boost::match_not_bol;
  match.has_another = found.length() > 0 &&
                      boost::regex_search(found[0].second, line.end(), compiled_->expression, rest);
  return match;
}

bool LinePattern::has_captures() const { return compiled_->expression.mark_count() > 0; }

}  // namespace drydock::scenarios
