#include "tests/linux_crashes/litmus.hpp"

namespace drydock::crash_states {
namespace {

constexpr std::size_t kPage = sim::kPageBytes;

std::string content_of(const State& state, const std::string& path) {
  return state.contains(path) ? state.at(path) : "<absent>";
}

Call write_b(const std::string& path, std::size_t offset, std::size_t length) {
  return {Verb::write, path, static_cast<std::int64_t>(offset), static_cast<std::int64_t>(length),
          'b'};
}
Call fsync_of(const std::string& path) { return {Verb::sync_all, path}; }
Call sync_of_directory(const std::string& path) { return {Verb::sync_directory, path}; }
Call rename_to_f() { return {.verb = Verb::rename, .path = "/t", .to = "/f"}; }

// /f must change from `old` bytes 'a' to `kept` of them and `added` bytes 'b', in one step.
Litmus atomic_update(std::string name, std::size_t old, std::size_t kept, std::size_t added,
                     std::vector<Call> calls, std::set<std::string> bad_on) {
  const State before = old > 0 ? State{{"/f", std::string(old, 'a')}} : State();
  const std::string after = std::string(kept, 'a') + std::string(added, 'b');
  return {std::move(name),
          before,
          std::move(calls),
          {{Verb::write, "/t", 0, static_cast<std::int64_t>(kept), 'a'},
           write_b("/t", kept, added),
           fsync_of("/t"),
           rename_to_f(),
           sync_of_directory("/")},
          [before, after](const State& state, bool) {
            const std::string found = content_of(state, "/f");
            return found != content_of(before, "/f") && found != after;
          },
          std::move(bad_on)};
}

// The second write must not be durable without the first.
Litmus ordered_writes(std::string name, State initial, const Call& first, const Call& second,
                      std::set<std::string> bad_on) {
  const auto has = [](const State& state, const Call& call) {
    const auto offset = static_cast<std::size_t>(call.offset);
    return state.at(call.path).find(call.byte, offset) == offset;
  };
  return {std::move(name),
          std::move(initial),
          {first, second},
          {first, fsync_of(first.path), second},
          [=](const State& state, bool) { return has(state, second) && !has(state, first); },
          std::move(bad_on)};
}

// The new file /d/f must be durable when the calls have returned.
Litmus durable_name(std::string name, std::vector<Call> calls) {
  return {std::move(name),
          {},
          std::move(calls),
          {write_b("/d/f", 0, 1), fsync_of("/d/f"), sync_of_directory("/d")},
          [](const State& state, bool done) { return done && content_of(state, "/d/f") != "b"; },
          {"posix"}};
}

}  // namespace

std::vector<Litmus> litmus_tests() {
  const std::set<std::string> unjournalled = {"ext4", "dioread_lock", "data=writeback", "xfs",
                                              "posix"};
  const std::set<std::string> ext4 = {"ext4", "dioread_lock", "data=writeback", "posix"};
  const std::set<std::string> unordered = {"ext4", "data=writeback", "xfs", "posix"};
  std::set<std::string> all = unjournalled;
  all.insert("data=journal");
  const std::string ten_pages(10 * kPage, 'a');
  return {
      atomic_update("overwrite of three blocks", 3 * kPage, 0, 3 * kPage,
                    {write_b("/f", 0, 3 * kPage), fsync_of("/f")}, unjournalled),
      atomic_update("append of two blocks", kPage, kPage, 2 * kPage,
                    {write_b("/f", kPage, 2 * kPage), fsync_of("/f")}, unjournalled),
      atomic_update("prefix append", 2'500, 2'500, 2'500, {write_b("/f", 2'500, 2'500)},
                    unjournalled),
      atomic_update("append within a block", 100, 100, 1'000, {write_b("/f", 100, 1'000)}, ext4),
      atomic_update("replace by rename", kPage, 0, 2 * kPage,
                    {write_b("/t", 0, 2 * kPage), rename_to_f()}, unordered),
      atomic_update("replace by rename, with a sync of the directory", kPage, 0, 2 * kPage,
                    {write_b("/t", 0, 2 * kPage), rename_to_f(), sync_of_directory("/")},
                    unordered),
      atomic_update("create by rename", 0, 0, 2 * kPage,
                    {write_b("/t", 0, 2 * kPage), rename_to_f()}, unjournalled),
      atomic_update("replace by truncate", kPage, 0, kPage,
                    {{Verb::truncate, "/f"}, write_b("/f", 0, kPage), {Verb::close, "/f"}}, all),
      ordered_writes("overwrites of one file", {{"/f", ten_pages}},
                     write_b("/f", ten_pages.size() - 1, 1), write_b("/f", 0, 1), unjournalled),
      ordered_writes("overwrites of two files", {{"/f", "a"}, {"/g", "a"}}, write_b("/f", 0, 1),
                     write_b("/g", 0, 1), unjournalled),
      ordered_writes("appends to two files", {{"/f", ""}, {"/g", ""}}, write_b("/f", 0, 2),
                     write_b("/g", 0, 2), unjournalled),
      durable_name("no sync of the directory", {write_b("/d/f", 0, 1), fsync_of("/d/f")}),
      durable_name("a sync of the wrong directory",
                   {write_b("/d/f", 0, 1), fsync_of("/d/f"), sync_of_directory("/")}),
      {"rename, then unlink",
       {{"/t", "a"}, {"/g", "a"}},
       {rename_to_f(), {Verb::remove, "/g"}},
       {rename_to_f(), sync_of_directory("/"), {Verb::remove, "/g"}},
       [](const State& state, bool) { return !state.contains("/g") && !state.contains("/f"); },
       {"posix"}},
  };
}

}  // namespace drydock::crash_states
