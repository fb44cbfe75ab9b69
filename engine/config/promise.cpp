#include "engine/config/promise.hpp"

#include <algorithm>
#include <cstdint>

#include "engine/config/promise_list.hpp"
#include "engine/types/release_rules.hpp"

namespace drydock {

namespace {

// A ratio in percent that RocketMQ keeps within limits.
std::string percent(const Settings& settings, std::string_view key, std::int64_t low,
                    std::int64_t high) {
  return std::to_string(std::clamp(settings.number(key), low, high)) + " %";
}

void add_broker_id(const Settings& settings, PromiseList& list) {
  const ReplicationMode mode = replication_mode_of(settings);
  if (mode == ReplicationMode::controller || mode == ReplicationMode::dledger) return;
  if (!settings.is("brokerRole", "SLAVE") && settings.number("brokerId") != 0) {
    list.add({"brokerRole", "brokerId"},
             "The broker runs with brokerId 0, because it is a master.");
  }
}

// H 1.10; S 3.6.
void add_reading(const Settings& settings, PromiseList& list) {
  const ReplicationMode mode = replication_mode_of(settings);
  if (mode == ReplicationMode::none) return;
  const bool enabled = settings.is("slaveReadEnable", "true");
  if (enabled) {
    list.add({"slaveReadEnable"},
             "A consumer that lags far behind may be sent to a slave, which may have fewer "
             "messages than the master.");
  } else if (has_rule(settings.release(), ReleaseRule::slave_always_serves_pulls)) {
    list.add({"slaveReadEnable"}, "Consumers read from a slave only while the master is down.");
  } else if (mode != ReplicationMode::acting_master) {  // That mode's own guarantee names the key.
    list.add({"slaveReadEnable"},
             "Slaves refuse every pull, so nothing can be consumed while the master is down.");
  }
  // S 1.2: no sync; H 9: at least once.
  list.add({"flushConsumerOffsetInterval"},
           "Consumer offsets are written every " +
               settings.get("flushConsumerOffsetInterval").value +
               " ms and never synced, so some messages are delivered again after a crash.");
}

// S 2.2, 2.3, 5.4; S 13, pitfall 6.
void add_recovery(const Settings& settings, PromiseList& list) {
  if (settings.has("commitLogRecoverMaxNum")) {
    const std::int64_t files = settings.number("commitLogRecoverMaxNum");
    list.add({"commitLogRecoverMaxNum"}, "Recovery reads at most the last " +
                                             std::to_string(files > 0 ? files : 10) +
                                             " CommitLog files. Earlier messages whose "
                                             "ConsumeQueue entries were lost cannot be consumed.");
  }
  const bool appended = settings.is("enabledAppendPropCRC", "true");
  const bool verified = settings.is("forceVerifyPropCRC", "true");
  if (!settings.is("checkCRCOnRecover", "true")) {
    list.add({"checkCRCOnRecover"}, "Recovery accepts messages with a damaged body.");
    if (verified) {
      list.add({"forceVerifyPropCRC", "checkCRCOnRecover"},
               "forceVerifyPropCRC has no effect, because recovery verifies no checksum at all.");
    }
  } else if (!verified) {
    list.add({"checkCRCOnRecover", "forceVerifyPropCRC"},
             "Recovery verifies only the checksum of the body. It accepts a message whose topic, "
             "properties or header are damaged.");
    if (appended) {
      list.add(
          {"enabledAppendPropCRC", "forceVerifyPropCRC"},
          "Every message has a checksum of the whole record, but recovery does not verify it.");
    }
  } else {
    list.add({"forceVerifyPropCRC", "enabledAppendPropCRC"},
             "Recovery truncates the CommitLog at the first message without a property CRC, such "
             "as one that was stored without enabledAppendPropCRC." +
                 std::string(appended ? ""
                                      : " This broker writes no property CRC, so every restart "
                                        "loses acknowledged messages."));
  }
}

// S 6.6.
void add_retention(const Settings& settings, PromiseList& list) {
  if (settings.is("deleteWhen", "never")) {
    list.add(
        {"deleteWhen"},
        "No CommitLog file is ever deleted, and sends continue until the disk is completely full.");
    return;
  }
  list.add({"fileReservedTime", "deleteWhen", "diskMaxUsedSpaceRatio"},
           "A CommitLog file that was last written " + settings.get("fileReservedTime").value +
               (settings.is("enableDLegerCommitLog", "true") ? " + 1" : "") +
               " h ago is deleted, even if it has not been consumed. This happens during hour " +
               settings.get("deleteWhen").value + ", or when the disk is more than " +
               percent(settings, "diskMaxUsedSpaceRatio", 10, 95) + " full.");
  const bool forcibly = settings.is("cleanFileForciblyEnable", "true");
  list.add({"cleanFileForciblyEnable", "diskSpaceCleanForciblyRatio"},
           forcibly ? "When the disk is more than " +
                          percent(settings, "diskSpaceCleanForciblyRatio", 30, 85) +
                          " full, the oldest files are deleted even if they are recent and have "
                          "not been consumed."
                    : "No file is deleted before it expires, even if the disk is full.");
  list.add({"diskSpaceWarningLevelRatio"},
           "When the disk is more than " + percent(settings, "diskSpaceWarningLevelRatio", 35, 90) +
               " full, sends are refused.");
}

}  // namespace

std::vector<Promise> promises_of(const Settings& settings) {
  PromiseList list(settings);
  add_broker_id(settings, list);
  add_replication(settings, list);
  add_flush(settings, list);
  add_reading(settings, list);
  add_recovery(settings, list);
  add_retention(settings, list);
  return list.take();
}

std::string describe(const Promise& promise) {
  std::string text;
  for (const Setting& setting : promise.from) {
    if (!text.empty()) text += ", ";
    text += describe(setting);
  }
  return text.empty() ? promise.text : promise.text + " [" + text + "]";
}

}  // namespace drydock
