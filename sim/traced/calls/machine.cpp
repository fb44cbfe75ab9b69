// What a program learns about its machine and its user, and random numbers.
#include <linux/capability.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include "sim/host/host.hpp"
#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kDefaultMemoryBytes = Word{16} << 30;  // For a host whose memory has no size.
constexpr std::uint64_t kRandomBytesMax = 32 << 20;

Task<Word> sys_getrandom(Call& call) {
  const SharedBytes bytes =
      random_bytes(call.process.random, std::min<std::uint64_t>(call[1], kRandomBytesMax));
  co_await call.mappings.store(call.thread.worker, call[0], bytes);
  co_return std::ssize(bytes);
}

Word sys_uname(Call& call) {
  utsname names{"Linux", "", "6.1.0", "#1 Drydock", "x86_64"};
  call.process.owner.host().name().copy(names.nodename, sizeof names.nodename - 1);
  call.tracee.put(call[0], names);
  return 0;
}

Word sys_sysinfo(Call& call) {
  // A JVM would read its group's limit from /sys/fs/cgroup, which a traced program does not have.
  const MemoryOptions& memory = call.process.owner.host().options().memory;
  const Word bytes = memory.group_limit_bytes > 0 ? memory.group_limit_bytes : memory.bytes;
  struct sysinfo machine = {};
  machine.uptime = call.process.clock.now() / kSecondNs;
  machine.totalram = bytes > 0 ? bytes : kDefaultMemoryBytes;
  machine.freeram = machine.totalram / 2;
  machine.mem_unit = 1;
  call.tracee.put(call[0], machine);
  return 0;
}

Word sys_getresuid(Call& call) {
  for (const Word address : {call[0], call[1], call[2]}) call.tracee.put(address, kUserId);
  return 0;
}

// The user has no privileges, so it can only keep its ids.
template <std::size_t count>
Word keep_ids(Call& call) {
  for (std::size_t index = 0; index < count; ++index)
    fail_if(call.integer(index) != kUserId && call.integer(index) != -1, EPERM);
  return 0;
}

// The user has no capabilities.
Word sys_capget(Call& call) {
  const auto version = call.tracee.get<std::uint32_t>(call[0]);
  if (version != _LINUX_CAPABILITY_VERSION_1 && version != _LINUX_CAPABILITY_VERSION_2 &&
      version != _LINUX_CAPABILITY_VERSION_3) {
    call.tracee.put<std::uint32_t>(call[0], _LINUX_CAPABILITY_VERSION_3);
    return call[1] == 0 ? 0 : -EINVAL;
  }
  const std::vector<__user_cap_data_struct> sets(version == _LINUX_CAPABILITY_VERSION_1 ? 1 : 2);
  if (call[1] != 0) call.tracee.write(call[1], std::as_bytes(std::span(sets)));
  return 0;
}

Word exchange_limit(Call& call, int resource, Word wanted_at, Word before_at) {
  fail_if(resource < 0 || resource >= RLIM_NLIMITS, EINVAL);
  const rlimit before = call.process.limits[resource];
  if (wanted_at != 0) {
    const rlimit wanted = call.tracee.get<rlimit>(wanted_at);
    fail_if(wanted.rlim_cur > wanted.rlim_max, EINVAL);
    fail_if(wanted.rlim_max > before.rlim_max, EPERM);
    unsupported_if(resource != RLIMIT_NOFILE && wanted.rlim_cur != before.rlim_cur,
                   "to change a limit other than RLIMIT_NOFILE");
    call.process.limits[resource] = wanted;
  }
  call.tracee.put_unless_null(before_at, before);
  return 0;
}

Word sys_prlimit64(Call& call) {
  unsupported_if(call.integer(0) != 0 && call.integer(0) != call.process.id, "for another process");
  return exchange_limit(call, call.integer(1), call[2], call[3]);
}
Word sys_getrlimit(Call& call) { return exchange_limit(call, call.integer(0), 0, call[1]); }
Word sys_setrlimit(Call& call) { return exchange_limit(call, call.integer(0), call[1], 0); }

}  // namespace

CallFamily machine_calls() {
  return {
      {SYS_getrandom, sys_getrandom},   {SYS_uname, sys_uname},
      {SYS_sysinfo, sys_sysinfo},       {SYS_prlimit64, sys_prlimit64},
      {SYS_getrlimit, sys_getrlimit},   {SYS_setrlimit, sys_setrlimit},
      {SYS_getuid, &constant<kUserId>}, {SYS_geteuid, &constant<kUserId>},
      {SYS_getgid, &constant<kUserId>}, {SYS_getegid, &constant<kUserId>},
      {SYS_getgroups, &constant<0>},    {SYS_setgroups, &refused<EPERM>},
      {SYS_getresuid, sys_getresuid},   {SYS_getresgid, sys_getresuid},
      {SYS_setuid, &keep_ids<1>},       {SYS_setgid, &keep_ids<1>},
      {SYS_setreuid, &keep_ids<2>},     {SYS_setregid, &keep_ids<2>},
      {SYS_setresuid, &keep_ids<3>},    {SYS_setresgid, &keep_ids<3>},
      {SYS_capget, sys_capget},
  };
}

}  // namespace drydock::sim::traced
