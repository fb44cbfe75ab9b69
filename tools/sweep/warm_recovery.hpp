// Recovers stores with RocketMQ's own classes, each in a fresh copy of a JVM that has done so
// before. That JVM's static state is not that of a new broker, so a result is only a suspicion.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "sim/traced/program.hpp"
#include "tools/sweep/store_image.hpp"

namespace drydock::cli {

struct RecoveryInput {
  const StoreImage& image;
  std::string conf;      // The text of broker.conf.
  std::string messages;  // RecoveredStore.java describes it.
  std::int64_t wall_ns = 0;
};

struct Recovered {
  std::string symptom;  // It is empty if the store is intact.
  std::string text;
  std::set<std::string> line_shapes;
};

class WarmRecovery {
 public:
  // Starts the JVM, and recovers `healthy` in it. `contents` must outlive this object, and the
  // process must have no other traced program. Throws std::runtime_error.
  WarmRecovery(sim::traced::Options jvm, const PageContents& contents,
               const RecoveryInput& healthy);
  ~WarmRecovery();
  WarmRecovery(const WarmRecovery&) = delete;
  WarmRecovery& operator=(const WarmRecovery&) = delete;

  const Recovered& first() const { return first_; }
  // The result does not depend on earlier calls. Throws std::runtime_error.
  Recovered recover(const RecoveryInput& input);

 private:
  class Machine;

  std::unique_ptr<Machine> machine_;
  Recovered first_;
};

}  // namespace drydock::cli
