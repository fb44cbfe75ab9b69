// Frequent system calls pass their arguments and results through shared memory.
//
// An ordinary stop costs the tracer up to six real calls, and four of them only copy registers and
// arguments. So a busy call site is redirected to a stub, which posts the call in a mailbox and
// then stops the thread. The program's calls, their order and their results stay the same.
#pragma once

#include <sys/user.h>

#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "sim/traced/errors.hpp"

namespace drydock::sim::traced {

class PostedCalls {
 public:
  // Takes the tracer's view of the fixed pages and the stubs.
  explicit PostedCalls(std::byte* fixed);
  // For a forked process, whose code has the same changes as its parent's.
  PostedCalls(std::byte* fixed, const PostedCalls& parent);
  // The program has the stubs at this address.
  void place_stubs(Word address) { stubs_at_ = address; }
  Word stubs_at() const { return stubs_at_; }

  // Counts a stop at this syscall instruction. Returns true once, when it has become frequent.
  bool count(Word site);
  // Takes the eight bytes before the site. Returns their replacement, unless the site does not fit.
  std::optional<Word> redirect(Word site, Word code, Word number);

  // Returns true if a stub has made the latest call. It then sets the call's number, its arguments
  // and its return address, as they would be without a stub.
  bool take(user_regs_struct& registers);
  // The next thread that continues in a stub returns this result.
  void answer(Word result);

  // A posted futex wait comes with its value and its time-out. Returns false for any other memory.
  bool recall(Word address, std::span<std::byte> into) const;
  // Call it before the program's memory can change.
  void forget() const;
  // If a stub faults while it copies these, returns its site, which can make the call instead.
  std::optional<Word> fallback_from(Word instruction) const;

 private:
  struct Mailbox;

  Mailbox& mailbox_;
  std::byte* stubs_;
  Word stubs_at_ = 0;
  std::vector<Word> sites_;               // Those with a stub, in the order of the stubs.
  std::unordered_map<Word, Word> stops_;  // By site.
};

}  // namespace drydock::sim::traced
