#include "reports/facts/assertions.hpp"

#include <fmt/format.h>

#include <cctype>
#include <nlohmann/json.hpp>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

using nlohmann::json;

constexpr int kAssertionDepthMax = 16;
constexpr std::size_t kDetailBytesMax = 240;
constexpr std::size_t kCheckerNameBytesMax = 60;
constexpr std::size_t kOpenAssertionsShown = 3;
// The Go SDK reports this as broken in every program that was built without cgo. It concerns only
// the coverage of Antithesis's own search.
constexpr std::string_view kAboutGoBuild = "Go application under test compiled with CGO enabled";

std::string location_of(const json& assertion) {
  const json location = assertion.value("location", json());
  if (!location.is_object()) return "";
  const json file = location.value("file", json());
  const json line = location.value("begin_line", json());
  // An SDK that does not know the location reports the line 0.
  if (!file.is_string() || !line.is_number() || line == 0) return "";
  return file.get<std::string>() + ":" + line.dump();
}

std::string details_of(const json& assertion) {
  const json details = assertion.value("details", json());
  std::string text = details.empty() ? "" : details.dump(-1, ' ', true);
  if (text.size() > kDetailBytesMax) text.replace(kDetailBytesMax, std::string::npos, "...");
  return text;
}

// Throws json::exception if a member is missing or has another type.
bool take_parsed(const json& assertion, const std::string& program, std::int64_t now_ns,
                 std::vector<AssertionReport>& assertions) {
  AssertionReport found{.kind = assertion.at("assert_type"),
                        .message = assertion.at("message"),
                        .location = location_of(assertion),
                        .must_be_reached = assertion.at("must_hit")};
  const json& condition = assertion.at("condition");  // Python's SDK passes any value on.
  bool holds = condition.is_number() ? condition != 0 : condition.get<bool>();
  if (found.kind == "reachability") {
    found.kind = found.must_be_reached ? "reachable" : "unreachable";
    holds = found.must_be_reached;
  } else if (found.kind != "always" && found.kind != "sometimes") {
    return false;
  }
  if (found.message == kAboutGoBuild) return true;
  auto known = std::ranges::find(assertions, found.text(), &AssertionReport::text);
  if (known == assertions.end()) known = assertions.insert(known, found);
  // A line without a hit only declares the assertion.
  if (!assertion.at("hit").get<bool>()) return true;
  known->held = known->held || holds;
  if (holds || known->kind == "sometimes" || known->is_broken()) return true;
  known->broken_ns = now_ns;
  known->program = program;
  known->location = found.location;
  known->details = details_of(assertion);
  return true;
}

}  // namespace

bool take_assertion(const std::string& line, const std::string& program, std::int64_t now_ns,
                    std::vector<AssertionReport>& assertions) {
  if (line.find_first_not_of(" \t") == std::string::npos) return true;
  const auto is_shallow = [](int depth, json::parse_event_t, json&) {
    return depth <= kAssertionDepthMax;
  };
  try {
    const json parsed = json::parse(line, is_shallow);
    const auto assertion = parsed.find("antithesis_assert");
    if (assertion == parsed.end()) return parsed.is_object();
    return take_parsed(*assertion, program, now_ns, assertions);
  } catch (const json::exception&) {
    return false;
  }
}

std::string checker_name_of(const AssertionReport& assertion) {
  std::string name = "assertion-";
  for (const unsigned char letter : assertion.message) {
    if (std::isalnum(letter) != 0) {
      name += static_cast<char>(std::tolower(letter));
    } else if (!name.ends_with('-')) {
      name += '-';
    }
  }
  name.resize(std::min(name.size(), kCheckerNameBytesMax));
  if (name.ends_with('-')) name.pop_back();
  return name;
}

std::string failure_text(const AssertionReport& assertion) {
  return fmt::format("{} broke its assertion '{}' at {}{}{}", assertion.program, assertion.text(),
                     duration_text(assertion.broken_ns),
                     assertion.location.empty() ? "" : ", in " + assertion.location,
                     assertion.details.empty() ? "" : ", with " + assertion.details);
}

void OpenAssertions::add(const std::string& text, bool is_open, bool is_demanded) {
  bool& stays_open = is_open_.try_emplace(text, true).first->second;
  stays_open = stays_open && is_open;
  is_demanded_ = is_demanded_ || is_demanded;
}

void OpenAssertions::add(const ApplicationReport& application) {
  for (const AssertionReport& each : application.assertions)
    add(each.text(), each.is_open(), each.is_demanded);
}

std::optional<Doubt> OpenAssertions::doubt() const {
  std::vector<std::string> open;
  for (const auto& [text, is_open] : is_open_) {
    if (is_open) open.push_back("'" + text + "'");
  }
  if (open.empty()) return std::nullopt;
  if (const std::size_t all = open.size(); all > kOpenAssertionsShown) {
    open.resize(kOpenAssertionsShown);
    open.push_back(fmt::format("{} more", all - kOpenAssertionsShown));
  }
  return Doubt{.kind = DoubtKind::untested,
               .text = fmt::format("no run has satisfied the {} {}",
                                   open.size() == 1 ? "assertion" : "assertions", in_a_list(open)),
               .remedy = is_demanded_ ? "Add runs or faults that lead there, or accept that with "
                                        R"("demands": "safety-and-progress".)"
                                      : "",
               .decisive = is_demanded_};
}

}  // namespace drydock::reports
