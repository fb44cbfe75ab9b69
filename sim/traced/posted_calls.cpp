#include "sim/traced/posted_calls.hpp"

#include <array>
#include <bit>
#include <cstring>
#include <ctime>
#include <tuple>
#include <utility>

#include "sim/traced/layout.hpp"

// In `mov $NUMBER, %eax; syscall`, the first instruction becomes a jump to a copy of this stub. The
// second stays, for restarts and for code that jumps to it. The stub changes only %rax, %rcx, %r11
// and the flags.
asm(R"(
  .pushsection .rodata
drydock_stub:
  mov drydock_stub_data(%rip), %rax
  mov drydock_stub_data+8(%rip), %r11
  cmp $202, %eax                 # SYS_futex
  jne 2f
  mov %esi, %ecx
  and $127, %ecx                 # FUTEX_WAIT is 0.
  jz 0f
  cmp $9, %ecx                   # FUTEX_WAIT_BITSET
  jne 2f
0:mov (%rdi), %ecx
  mov %ecx, 72(%r11)
  test %r10, %r10
  jz 1f
  mov (%r10), %rcx
  mov %rcx, 80(%r11)
  mov 8(%r10), %rcx
  mov %rcx, 88(%r11)
1:movb $1, 76(%r11)
2:mov drydock_stub_data+16(%rip), %rcx
  mov %rcx, (%r11)
  mov %rax, 8(%r11)
  mov %rdi, 16(%r11)
  mov %rsi, 24(%r11)
  mov %rdx, 32(%r11)
  mov %r10, 40(%r11)
  mov %r8, 48(%r11)
  mov %r9, 56(%r11)
  mov $39, %eax                  # SYS_getpid stops the thread, and the kernel may execute it.
  syscall
  mov drydock_stub_data+8(%rip), %r11
  mov 64(%r11), %rax
  .byte 0xe9, 0, 0, 0, 0         # This jump leads back.
drydock_stub_data:               # The call's number, the mailbox and the return address follow.
  .popsection
)");

namespace drydock::sim::traced {

// These are labels in the stub.
[[gnu::visibility("hidden")]] extern const std::byte kStub[] asm("drydock_stub");
[[gnu::visibility("hidden")]] extern const std::byte kStubData[] asm("drydock_stub_data");

namespace {

constexpr Word kStopsUntilRedirect = 32;
constexpr Word kStubBytes = 256;
constexpr Word kMoveAt = 3;  // The instruction takes the last five of the eight bytes.
constexpr Word kMove = 0xb8;
constexpr Word kJump = 0xe9;

// The same five bytes also end a move to %r8d, and some moves to memory.
bool ends_with_move(Word code, Word number) {
  const auto bytes = std::bit_cast<std::array<std::uint8_t, sizeof code>>(code);
  return code >> 8 * kMoveAt == (number << 8 | kMove) && bytes[2] != 0x41 && bytes[1] != 0xc7 &&
         bytes[0] != 0xc7;
}

}  // namespace

struct PostedCalls::Mailbox {
  Word returns_to;  // It is 0 if no call is posted.
  Word number;
  std::array<Word, 6> arguments;
  Word result;
  int futex_value;
  bool has_futex;
  timespec timeout;
};

PostedCalls::PostedCalls(std::byte* fixed)
    : mailbox_(*reinterpret_cast<Mailbox*>(fixed + (kMailbox - kGadgetPage))),
      stubs_(fixed + kFixedBytes) {
  static_assert(offsetof(Mailbox, result) == 64 && offsetof(Mailbox, has_futex) == 76 &&
                offsetof(Mailbox, timeout) == 80);
}

PostedCalls::PostedCalls(std::byte* fixed, const PostedCalls& parent) : PostedCalls(fixed) {
  stubs_at_ = parent.stubs_at_;
  sites_ = parent.sites_;
  stops_ = parent.stops_;
}

bool PostedCalls::count(Word site) { return ++stops_[site] == kStopsUntilRedirect; }

std::optional<Word> PostedCalls::redirect(Word site, Word code, Word number) {
  const Word length = reinterpret_cast<Word>(kStubData) - reinterpret_cast<Word>(kStub);
  const Word offset = std::ssize(sites_) * kStubBytes;
  const Word there = stubs_at_ + offset - site;
  if (!ends_with_move(code, number) || offset == kAllStubsBytes || std::abs(there) > INT32_MAX / 2)
    return std::nullopt;
  sites_.push_back(site);
  const auto back = static_cast<std::int32_t>(kSyscallBytes - there - length);
  const std::array data{number, kMailbox, site + kSyscallBytes};
  ENSURE(length + Word{sizeof data} <= kStubBytes);
  std::byte* const stub = stubs_ + offset;
  std::memcpy(stub, kStub, length);
  std::memcpy(stub + length - sizeof back, &back, sizeof back);
  std::memcpy(stub + length, data.data(), sizeof data);
  return (there << 8 | kJump) << 8 * kMoveAt | (code & ((1 << 8 * kMoveAt) - 1));
}

bool PostedCalls::take(user_regs_struct& registers) {
  if (mailbox_.returns_to == 0) return false;
  registers.rip = std::exchange(mailbox_.returns_to, 0);
  registers.orig_rax = mailbox_.number;
  std::tie(registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9) =
      std::tuple_cat(mailbox_.arguments);
  return true;
}

void PostedCalls::answer(Word result) { mailbox_.result = result; }

bool PostedCalls::recall(Word address, std::span<std::byte> into) const {
  const auto copy = [&](Word origin, const auto& value) {
    if (address != origin || into.size() != sizeof value) return false;
    std::memcpy(into.data(), &value, sizeof value);
    return true;
  };
  return mailbox_.has_futex && address != 0 &&
         (copy(mailbox_.arguments[0], mailbox_.futex_value) ||
          copy(mailbox_.arguments[3], mailbox_.timeout));
}

void PostedCalls::forget() const { mailbox_.has_futex = false; }

std::optional<Word> PostedCalls::fallback_from(Word instruction) const {
  const auto index = static_cast<std::size_t>(instruction - stubs_at_) / kStubBytes;
  return index < sites_.size() ? std::optional(sites_[index]) : std::nullopt;
}

}  // namespace drydock::sim::traced
