// What reports say about this folder: what it does not model, and what it assumes. Whoever changes
// the model changes the lines.
#pragma once

#include <array>
#include <string_view>

#include "sim/fs/mount.hpp"

namespace drydock::sim {

inline constexpr auto kFsNotModelled = std::to_array<std::string_view>({
    "file system: the on-disk format of metadata, so no metadata corruption and no bitmap reads; "
    "directory and extent tree blocks use space, but are read and written with their inode's block",
    "file system: blocks that only root may use (5 % of ext4 unless mke2fs -m 0)",
    "file system: pages that ext4 keeps dirty after a journal abort (they count as clean); with "
    "data=journal, that pages count as dirty until their checkpoint, and that the flusher or a "
    "sync writes them in place; that a sync before Linux 6.4 also commits other files' changes",
    "file system: metadata checkpoints that a power loss undoes when barriers are off",
    "file system: mounting without journal replay; cache pages shared between a device and its "
    "file system, except the journal that a mount reads",
});

static_assert(FileSystemOptions().kind == FsKind::ext4);
static_assert(FileSystemOptions().data == DataMode::ordered);
static_assert(FileSystemOptions().dioread_nolock);
static_assert(FileSystemOptions().errors == ErrorsPolicy::go_on);
static_assert(FileSystemOptions().commit_interval == Duration::s(5));
static_assert(FileSystemOptions().replay_time == Duration::ms(20));
static_assert(FileSystemOptions().read_ahead_bytes == 128 << 10);
inline constexpr auto kFsAssumed = std::to_array<std::string_view>({
    "file system: unless the scenario sets mount options, ext4 with data=ordered, dioread_nolock, "
    "commit=5 s, errors=continue, read-ahead of "
    "128 KiB unless the disk or its profile says otherwise",
    "file system: a mount after a power loss takes 20 ms plus its I/O; this adds directly to an "
    "outage",
    "file system: the crash and blocking behaviour of xfs follows its documentation; it was not "
    "measured",
});

}  // namespace drydock::sim
