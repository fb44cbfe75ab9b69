// What engine/linux/nvme must do beyond the contracts: identifiers, reconnects and the real
// kernel's caches and mounts.
#include <fcntl.h>
#include <sys/mman.h>

#include "engine/linux/nvme/commands.hpp"
#include "engine/types/present.hpp"
#include "tests/contract/contract.hpp"
#include "tests/kernel/nvme_target.hpp"

namespace drydock::contract::nvme_backend_test {

using on_linux::DeviceId;
using on_linux::find_device;
using on_linux::NvmeDevice;
using on_linux::NvmeNamespace;

constexpr ReservationKey kKey{0x0123'4567'89ab'cdef};
constexpr const char* kPartitioned = "make_target $T; attach $T a; attach $T b; partition $T a";

DeviceId id_from(const std::string& text) { return on_linux::parse_device_id(text).value(); }

Task<void> reserve(Worker& worker, Reservations& reservations) {
  Result<void> added =
      co_await reservations.register_key(worker, kKey, PersistThroughPowerLoss::keep);
  EXPECT_TRUE(added);
  Result<void> acquired =
      co_await reservations.acquire(worker, kKey, ReservationType::write_exclusive);
  EXPECT_TRUE(acquired);
}

Task<void> take_disk(Worker& worker, HostControl& control, FileSystem&) {
  const std::unique_ptr<Reservations> reservations =
      control.open_reservations(kSharedDevice).value();
  co_await reserve(worker, *reservations);
}

enum class Step : std::uint8_t { purge, check, mount, unmount };

// Returns "ok" or the name of the error.
std::string outcome(NvmeTarget& target, int host, Step step, const std::string& path = "/data") {
  std::string text = "it hangs";
  const auto start = [&](Worker& worker, HostControl& control) {
    if (step == Step::purge) return control.purge_cache(worker, kSharedDevice);
    if (step == Step::check) return control.check(worker, kSharedDevice);
    if (step == Step::mount) return control.mount(worker, kSharedDevice, path, MountOptions());
    return control.unmount(worker, path);
  };
  target.run(host, [&](Worker& worker, HostControl& control, FileSystem&) -> Task<void> {
    Result<void> result = co_await start(worker, control);
    text = text_of(result);
  });
  return text;
}

TEST(NvmeIdentity, AnIdentifierMustSelectExactlyOneDevice) {
  const NvmeTarget target(kPartitioned);
  const std::string serial = "serial:" + target.shell("echo $T");
  const std::string host_b = ",host-nqn=" + target.shell("host_nqn_of b");
  const std::string path = target.shell("device_of $T b");
  EXPECT_EQ(target.path(1), path);
  EXPECT_EQ(find_device(id_from(serial + host_b + ",partition=2")).value().path, path + "p2");
  EXPECT_EQ(find_device(id_from(serial)).error().code, ErrorCode::invalid_argument);
  for (const char* const absent : {",partition=3", ",namespace=2"})
    EXPECT_EQ(find_device(id_from(serial + host_b + absent)).error().code, ErrorCode::not_found);
  EXPECT_EQ(find_device(DeviceId()).error().code, ErrorCode::not_found);
  for (const NvmeDevice& device : on_linux::list_nvme_devices())
    EXPECT_EQ(find_device(id_from(to_string(device.id))).value().path, device.path);
}

TEST(NvmeIdentity, ANodeOfAnotherDeviceUnderTheSameNameIsRefused) {
  const NvmeTarget target;
  target.shell("mv $(device_of $T b) $(device_of $T a)");
  EXPECT_TRUE(find_device(target.id(0)).error().message.contains("another device"));
  target.shell("rm $(device_of $T a)");
}

// The job gives the guest this emulated disk.
TEST(NvmeIdentity, APcieDiskIsFoundByItsSerialNumberAndHasNoReservations) {
  const NvmeDevice device = find_device(id_from("serial:pcie-disk")).value();
  EXPECT_EQ(device.controllers.at(0).transport, "pcie");
  on_linux::LinuxWorld world;
  on_linux::LinuxHostControl control(world, world.spawn("p"), {{"disk", device.id}});
  EXPECT_FALSE(control.open_device("disk").value()->info().reservations);
  EXPECT_EQ(code_of(control.open_reservations("disk")), ErrorCode::not_supported);
  EXPECT_EQ(code_of(control.open_device(device.path)), ErrorCode::not_found);
}

// No real device of the guest has an EUI-64: the target offers none, and Linux ignores QEMU's.
TEST(NvmeIdentity, AnEui64IsFoundInAnImitationOfSysfs) {
  const NvmeTarget target("mount -t tmpfs none /sys/block; mkdir /sys/block/nvme9n1");
  target.shell("cd /sys/block/nvme9n1; echo 1 >nsid; echo '00 25 38 8b 91 02 5a 7f' >eui");
  EXPECT_EQ(find_device(id_from("eui64:0025388b91025a7f")).value_or(NvmeDevice()).path,
            "/dev/nvme9n1");
  EXPECT_FALSE(find_device(id_from("eui64:0025388b91025a70")));
  target.shell("umount /sys/block");
}

TEST(NvmeReservations, SysfsTheFeatureAndTheReportAgreeOnTheHostIdentifier) {
  NvmeTarget target;
  const HostIdentifier host = present(target.id(1).host_identifier);
  EXPECT_TRUE(target.run(1, take_disk));
  const NvmeNamespace device = NvmeNamespace::open(find_device(target.id(1)).value()).value();
  EXPECT_EQ(device.host_identifier().value(), host);
  const std::vector<Registrant> expected{{host, kKey, true}};
  EXPECT_EQ(device.report().value().registrants, expected);
}

TEST(NvmeReservations, AnErrorKeepsItsNvmeStatus) {
  const NvmeTarget target;
  const NvmeNamespace device = NvmeNamespace::open(find_device(target.id(0)).value()).value();
  const auto acquire = [&device](ReservationType type) {
    return device.send(NvmeNamespace::Acquire::acquire, kKey, ReservationKey(), type).error();
  };
  EXPECT_EQ(acquire(ReservationType::write_exclusive).origin(), StatusOrigin::nvme);
  EXPECT_EQ(acquire(ReservationType::write_exclusive).status(), 0x083);
  EXPECT_EQ(acquire(ReservationType::none).status(), 0x002);
}

// While host a is away, a disk without reservations is connected. It must not get a's commands.
TEST(NvmeReservations, OpenDevicesFollowTheirIdentifierAcrossAReconnect) {
  NvmeTarget target("make_target $T 64 4096; attach $T a; attach $T b");
  const std::string old_path = target.path(0);
  EXPECT_TRUE(target.run(0, [&](Worker& worker, HostControl& control, FileSystem&) -> Task<void> {
    const std::unique_ptr<BlockDevice> device = control.open_device(kSharedDevice).value();
    const std::unique_ptr<Reservations> reservations =
        control.open_reservations(kSharedDevice).value();
    EXPECT_TRUE(device->info().reservations);
    EXPECT_EQ(device->info().block_bytes, 4096);
    co_await reserve(worker, *reservations);
    target.shell("detach $T a; make_plain_target other; attach other a");
    EXPECT_TRUE(control.attached().value().empty());
    Result<ReservationReport> absent = co_await reservations->report(worker);
    EXPECT_EQ(text_of(absent), "device_gone");
    const SharedBytes block = SharedBytes::zeros(4096);
    for (int attempt = 0; attempt < 2; ++attempt) {
      Result<void> lost = co_await device->write(worker, 0, block, WriteDurability::device_cache);
      EXPECT_FALSE(lost);
    }
    target.shell("attach $T a; detach other a");
    Result<ReservationReport> report = co_await reservations->report(worker);
    EXPECT_EQ(report.value().registrants.at(0).host_identifier, reservations->host_identifier());
    Result<void> written = co_await device->write(worker, 0, block, WriteDurability::device_cache);
    EXPECT_TRUE(written);
  }));
  EXPECT_NE(target.path(0), old_path);
}

TEST(NvmeHostControl, APurgeAlsoDropsMappedPagesWhichBlkflsbufKeeps) {
  for (const std::string block_bytes : {"512", "4096"}) {
    NvmeTarget target("make_target $T 64 " + block_bytes + "; attach $T a; attach $T b");
    const on_linux::OwnedDescriptor file(::open(target.path(0).c_str(), O_RDONLY | O_CLOEXEC));
    void* const mapping = ::mmap(nullptr, 4096, PROT_READ, MAP_SHARED, file.get(), 0);
    ASSERT_NE(mapping, MAP_FAILED);
    const auto first_byte = [mapping]() -> char { return *static_cast<volatile char*>(mapping); };
    EXPECT_EQ(first_byte(), '\0');
    target.shell("echo x | dd of=$(device_of $T b) conv=fsync status=none");
    target.shell("blockdev --flushbufs $(device_of $T a)");
    EXPECT_EQ(first_byte(), '\0');
    EXPECT_EQ(outcome(target, 0, Step::purge), "ok");
    EXPECT_EQ(first_byte(), 'x') << block_bytes;
    ::munmap(mapping, 4096);
  }
}

// Partition 1 starts at 1 MiB. Its namespace has a separate cache of the same blocks.
TEST(NvmeHostControl, APurgeOnAFencedHostDiscardsDirtyPagesOfPartitionAndNamespace) {
  NvmeTarget target(kPartitioned, 1);
  const on_linux::OwnedDescriptor kept_open(::open(target.path(0).c_str(), O_RDONLY | O_CLOEXEC));
  EXPECT_TRUE(target.run(1, take_disk));
  target.shell(
      "echo stale | dd of=$(device_of $T a)p1 status=none;"
      "echo stale | dd of=$(device_of $T a) bs=1M seek=1 status=none");
  const std::string count =
      "for d in $(device_of $T a) $(device_of $T a)p1; do head -c 1048600 $d; done | strings | awk "
      "'/stale/ { ++n } END { print n + 0 }'";
  EXPECT_EQ(target.shell(count), "2");
  EXPECT_EQ(outcome(target, 0, Step::purge), "ok");
  EXPECT_EQ(target.shell(count), "0");
}

// The old host keeps its mount, so the file's metadata is only in the journal.
TEST(NvmeHostControl, ATakeoverFindsWhatTheFencedHostHadSynced) {
  NvmeTarget target(kPartitioned, 1);
  EXPECT_EQ(outcome(target, 0, Step::mount, "/old"), "ok");
  target.shell("echo kept >/old/f; sync /old/f");
  EXPECT_TRUE(target.run(1, take_disk));
  for (const Step step : {Step::purge, Step::check, Step::mount})
    EXPECT_EQ(outcome(target, 1, step, "/new data"), "ok");
  EXPECT_EQ(target.shell("echo lost >/old/f; sync /old/f || cat '/new data/f'"), "kept");
  // syncfs(2) reports either EIO or EBADE here; it varies between runs on one kernel.
  const std::string unmounted = outcome(target, 0, Step::unmount, "/old");
  EXPECT_TRUE(unmounted == "io_error" || unmounted == "reservation_conflict") << unmounted;
  EXPECT_EQ(outcome(target, 1, Step::unmount, "/new data/"), "ok");
  // The simulation answers reservation_conflict, but ext4 does not pass the reason on.
  EXPECT_EQ(outcome(target, 0, Step::mount, "/old"), "io_error");
}

TEST(NvmeHostControl, ACheckFailsWithoutAFileSystem) {
  NvmeTarget target;
  EXPECT_EQ(outcome(target, 0, Step::check), "io_error");
}

TEST(NvmeHostControl, OtherMountsAreLeftAlone) {
  NvmeTarget target(kPartitioned, 1);
  EXPECT_EQ(outcome(target, 0, Step::mount, "/sys/kernel/config"), "busy");
  EXPECT_EQ(outcome(target, 0, Step::unmount, "/sys/kernel/config"), "invalid_argument");
  EXPECT_EQ(outcome(target, 0, Step::mount), "ok");
  EXPECT_EQ(outcome(target, 1, Step::mount), "busy");
  EXPECT_EQ(outcome(target, 1, Step::unmount), "invalid_argument");
}

TEST(NvmeHostControl, ALazilyUnmountedFileSystemIsStillBusy) {
  NvmeTarget target(kPartitioned, 1);
  EXPECT_EQ(outcome(target, 0, Step::mount), "ok");
  const on_linux::OwnedDescriptor user(::open("/data", O_RDONLY | O_CLOEXEC));
  target.shell("umount -l /data");
  EXPECT_EQ(outcome(target, 0, Step::purge), "busy");
  EXPECT_EQ(outcome(target, 0, Step::mount), "busy");
}

TEST(NvmeHostControl, AMountReplacesThatOfADisconnectedDevice) {
  NvmeTarget target(kPartitioned, 1);
  EXPECT_EQ(outcome(target, 0, Step::mount), "ok");
  target.shell("echo kept >/data/f; sync /data/f; detach $T a; attach $T a");
  EXPECT_EQ(outcome(target, 0, Step::mount), "ok");
  EXPECT_EQ(target.shell("echo $(cat /data/f) $(grep -c ' /data ' /proc/mounts)"), "kept 1");
}

// This needs nvme_core.multipath=Y, with which all connections to a subsystem are one device.
TEST(NvmeMultipath, PathsOfOneHostAreOneDeviceAndPathsOfTwoHostsAreRefused) {
  NvmeTarget target("make_target $T; attach $T a; connect $T a");
  EXPECT_EQ(find_device(target.id(0)).value().controllers.size(), 2U);
  EXPECT_TRUE(target.run(0, take_disk));
  target.shell("detach $T a; dd if=/dev/zero of=" + target.path(0) +
               " bs=4096 count=1 oflag=direct");
  target.shell("connect $T b");
  const DeviceId any_host{.nguid = target.id(0).nguid};
  EXPECT_TRUE(find_device(any_host).error().message.contains("different host identifiers"));
}

}  // namespace drydock::contract::nvme_backend_test
