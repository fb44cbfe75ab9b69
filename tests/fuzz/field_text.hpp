// The fields of a header as text, "topic=T queueId=0", in which a changed byte breaks no length.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace drydock::fuzz {

// Takes what is in front of the first `mark` from the text, and the mark; all, if there is none.
inline std::string_view take_until(std::string_view& text, char mark) {
  const std::string_view front = text.substr(0, text.find(mark));
  text.remove_prefix(std::min(text.size(), front.size() + 1));
  return front;
}

struct FieldText {
  std::string_view text;

  // A value that begins beyond ASCII stands for a number at an edge, which chance would not spell.
  template <class Visit>
  void for_each(Visit visit) const {
    constexpr std::array<std::string_view, 7> kEdges = {"-1",
                                                        "0",
                                                        "2147483647",
                                                        "-2147483648",
                                                        "2147483648",
                                                        "9223372036854775807",
                                                        "-9223372036854775808"};
    for (std::string_view rest = text; !rest.empty();) {
      std::string_view value = take_until(rest, ' ');
      const std::string_view key = take_until(value, '=');
      const std::size_t first = value.empty() ? 0u : static_cast<unsigned char>(value.front());
      visit(key, first >= 0x80 ? kEdges[first % kEdges.size()] : value);
    }
  }
};

}  // namespace drydock::fuzz
