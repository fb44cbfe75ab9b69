#include "tests/linux_crashes/simulated.hpp"

#include "faults/on_sim/early_steps.hpp"
#include "tests/support/file_world.hpp"

namespace drydock::crash_states {
namespace {

using test::FileActor;

SharedBytes bytes_to_write(const Call& call) {
  return SharedBytes::copy_of(std::string(static_cast<std::size_t>(call.length), call.byte));
}

Task<Result<void>> write_past_cache(FileActor& actor, const Call& call) {
  const OpenOptions options{.caching = Caching::direct};
  const Result<std::unique_ptr<File>> file =
      co_await actor.files().open(actor.worker(), call.path, options);
  if (!file) co_return file.error();
  const SharedBytes bytes = bytes_to_write(call);
  co_return co_await (*file)->write_at(actor.worker(), call.offset, bytes);
}

Task<Result<void>> use_mapping(FileActor& actor, const Call& call) {
  const Result<FileInfo> info = co_await actor.files().info(actor.worker(), call.path);
  if (!info) co_return info.error();
  const Result<std::unique_ptr<MappedFile>> map =
      co_await actor.files().map(actor.worker(), call.path, info->size);
  if (!map) co_return map.error();
  if (call.verb == Verb::sync_map)
    co_return co_await (*map)->sync(actor.worker(), call.offset, call.length);
  const SharedBytes bytes = bytes_to_write(call);
  co_return co_await (*map)->store(actor.worker(), call.offset, bytes);
}

Task<Result<void>> already_done() { co_return Result<void>(); }

// Opens or closes the call's file at once, and returns the rest of the call.
Task<Result<void>> task_of(FileActor& actor, const Call& call) {
  Worker& worker = actor.worker();
  const std::string& path = call.path;
  switch (call.verb) {
    case Verb::write: return actor.file(path).write_at(worker, call.offset, bytes_to_write(call));
    case Verb::write_direct: return write_past_cache(actor, call);
    case Verb::store:
    case Verb::sync_map: return use_mapping(actor, call);
    case Verb::sync_range: return actor.file(path).sync_range(worker, call.offset, call.length);
    case Verb::sync_data: return actor.file(path).sync_data(worker);
    case Verb::sync_all: return actor.file(path).sync_all(worker);
    case Verb::truncate: return actor.file(path).truncate(worker, call.offset);
    case Verb::allocate: return actor.file(path).allocate(worker, call.offset, call.length);
    case Verb::sync_directory: return actor.files().sync_directory(worker, path);
    default: break;
  }
  actor.close(path);
  actor.close(call.to);
  if (call.verb == Verb::close) return already_done();
  if (call.verb == Verb::remove) return actor.files().remove(worker, path);
  return actor.files().rename(worker, path, call.to);
}

void set_up(test::FileWorld& world, const State& initial) {
  ENSURE(world->now(world->files().create_directories(world->worker(), "/d")).has_value());
  for (const auto& [path, content] : initial) {
    ENSURE(world->write(path, 0, content).has_value());
    ENSURE(world->sync(path).has_value());
    world->close(path);
  }
  world.run_for(Duration::s(91));  // All is committed, and the next timer of XFS is far away.
}

State files_of(FileActor& actor) {
  State state;
  for (const std::string directory : {"/", "/d/"}) {
    const auto entries = actor.now(actor.files().list(actor.worker(), directory));
    ENSURE(entries.has_value());
    for (const FileInfo& entry : *entries) {
      if (!entry.is_directory) state[directory + entry.name] = actor.read(directory + entry.name);
    }
  }
  return state;
}

}  // namespace

State simulated_crash(const sim::FileSystemOptions& mount, const Program& program, Cut cut,
                      std::uint64_t seed) {
  static const sim::DiskProfile profile = cached_disk();
  test::FileWorld world({.kernel = {.seed = seed},
                         .disk = {.name = "d0", .capacity_bytes = 64 << 20, .profile = profile},
                         .files = mount});
  set_up(world, program.initial);
  RandomStream random(seed, "crash-states/timing");
  const bool pauses = random.chance(1, 2);
  const auto pause = [&] {
    const bool longer = pauses && random.chance(1, 2);
    world.run_for(Duration::us(longer ? random.between(0, 16'000 >> random.below(9)) : 5));
  };
  for (std::size_t i = 0; i < cut.started - (cut.returned ? 0 : 1); ++i) {
    if (program.calls[i].verb == Verb::panic) {
      world.panic();
    } else {
      ENSURE(world->now(task_of(world.actor(), program.calls[i])).has_value());
    }
    pause();
  }
  if (!cut.returned && random.chance(7, 8)) {
    world->start(task_of(world.actor(), program.calls[cut.started - 1]));
    const std::int64_t limit_ns = world.kernel.now() + Duration::ms(100).count_ns();
    for (std::uint64_t events = random.below(16); events > 0; --events) world.kernel.step(limit_ns);
  }
  take_early_steps(world.files.mount(), faults::draw_early_steps(random), random);
  world.power_cut();
  return files_of(world.actor());
}

}  // namespace drydock::crash_states
