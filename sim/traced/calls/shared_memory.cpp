// Memory that unrelated processes can share. Sources: memfd_create(2), shmget(2), shmop(2),
// shmctl(2).
#include <sys/shm.h>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"

namespace drydock::sim::traced {
namespace {

Word sys_memfd_create(Call& call) {
  const int flags = call.integer(1);
  // Kernels before 6.3 refuse the later flags too, so programs try again without them.
  fail_if((flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) != 0, EINVAL);
  const auto object = std::make_shared<MemoryObject>(call.process.host, ACCESSPERMS);
  return call.process.descriptors.add(std::make_shared<MemoryFile>(object, O_RDWR),
                                      (flags & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0);
}

// The table has one reference, and each attachment has another.
Word attachments_of(const std::shared_ptr<Segment>& listed) { return listed.use_count() - 1; }

// Returns the segments that exist.
std::map<int, std::shared_ptr<Segment>>& segments_of(const Call& call) {
  auto& segments = call.process.host.segments;
  std::erase_if(segments, [](const auto& entry) {
    return entry.second->removed && attachments_of(entry.second) == 0;
  });
  return segments;
}

const std::shared_ptr<Segment>& segment_of(const Call& call) {
  const auto& segments = segments_of(call);
  const auto found = segments.find(call.integer(0));
  fail_if(found == segments.end(), EINVAL);
  return found->second;
}

Word sys_shmget(Call& call) {
  const key_t key = call.integer(0);
  const Word bytes = call[1];
  const int flags = call.integer(2);
  for (const auto& [id, segment] : segments_of(call)) {
    if (key == IPC_PRIVATE || segment->key != key) continue;
    fail_if((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0, EEXIST);
    fail_if(bytes < 0 || bytes > segment->bytes, EINVAL);
    return id;
  }
  fail_if(key != IPC_PRIVATE && (flags & IPC_CREAT) == 0, ENOENT);
  fail_if(bytes <= 0 || bytes > kWindowEnd - kWindowBegin, EINVAL);
  fail_if((flags & SHM_HUGETLB) != 0, ENOMEM);  // The host has no huge pages.
  HostTables& host = call.process.host;
  const auto memory = std::make_shared<MemoryObject>(host, flags & ACCESSPERMS);
  memory->resize(pages_of(0, bytes).end * kPageBytes);
  const int id = ++host.last_segment;
  host.segments[id] =
      std::make_shared<Segment>(Segment{id, key, bytes, call.process.id, false, memory});
  return id;
}

Word sys_shmat(Call& call) {
  const std::shared_ptr<Segment>& segment = segment_of(call);
  const Word wanted = call[1];
  const int flags = call.integer(2);
  unsupported_if((flags & ~SHM_RDONLY) != 0 || in_window(wanted),
                 "with these flags or this address");
  fail_if(wanted % kPageBytes != 0, EINVAL);
  const bool writable = flags == 0;
  call.tracee.lend_memory(segment->memory->descriptor(), writable);
  const Word address =
      call.tracee.inject(call.thread.real, SYS_mmap,
                         {wanted, segment->memory->size(), PROT_READ | (writable ? PROT_WRITE : 0),
                          MAP_SHARED | (wanted == 0 ? 0 : MAP_FIXED_NOREPLACE), kLentDescriptor});
  if (address < 0) return address == -EEXIST ? -EINVAL : address;
  call.process.memory->attached[address] = segment;
  return address;
}

Word sys_shmdt(Call& call) {
  const auto attachment = call.process.memory->attached.extract(call[0]);
  fail_if(attachment.empty(), EINVAL);
  call.tracee.defer(SYS_munmap, {call[0], attachment.mapped()->memory->size()});
  return 0;
}

Word sys_shmctl(Call& call) {
  const int command = call.integer(1);
  unsupported_if(command != IPC_STAT && command != IPC_RMID, "with this command");
  const std::shared_ptr<Segment>& segment = segment_of(call);
  if (command == IPC_RMID) {
    segment->removed = true;
    segment->key = IPC_PRIVATE;
    return 0;
  }
  shmid_ds status{};
  status.shm_perm.__key = segment->key;
  status.shm_perm.uid = status.shm_perm.cuid = status.shm_perm.gid = status.shm_perm.cgid = kUserId;
  status.shm_perm.mode = segment->memory->permissions | (segment->removed ? SHM_DEST : 0);
  status.shm_segsz = segment->bytes;
  status.shm_cpid = segment->creator;
  status.shm_nattch = attachments_of(segment);
  call.tracee.put(call[2], status);
  return 0;
}

}  // namespace

CallFamily shared_memory_calls() {
  return {
      {SYS_memfd_create, sys_memfd_create},
      {SYS_shmget, sys_shmget},
      {SYS_shmat, sys_shmat},
      {SYS_shmdt, sys_shmdt},
      {SYS_shmctl, sys_shmctl},
  };
}

}  // namespace drydock::sim::traced
