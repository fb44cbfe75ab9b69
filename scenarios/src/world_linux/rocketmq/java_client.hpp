// A producer or a consumer that runs RocketMQ's Java client; the folder `java` has its source. The
// JVM prints these lines, which are passed on to the run's Recorder:
//
//   ready                                            it waits for its settings
//   invoke                                           it waits for the key of a new send
//   attempt ID BROKER QUEUE RESULT OFFSET REMARK     an attempt of the send in the next `done`
//   done KEY RESULT                                  a send has ended
//   route QUEUES                                     the route of the topic has changed
//   consuming                                        the consumer starts
//   received KEY BROKER QUEUE QUEUE_OFFSET OFFSET    the consumer was given a message
//   pop BROKER BEGAN empty                           a pop request has found nothing
//   pop BROKER BEGAN interrupted ERROR               it has failed, or the master has changed
//   pop BROKER BEGAN got REVIVED PROCESSED KEY ...   it has brought a message, as in `received`
//
// RESULT is a response code or the name of a SendDetail. BEGAN is a time of CLOCK_MONOTONIC.
#pragma once

#include <memory>
#include <optional>
#include <sstream>

#include "engine/linux/executor.hpp"
#include "scenarios/src/workload/client_program.hpp"
#include "scenarios/src/world_linux/child_program.hpp"
#include "scenarios/src/world_linux/rocketmq/jvm.hpp"

namespace drydock::scenarios {

// Starts the JVM of a client, which does nothing until a JavaClient takes it.
std::unique_ptr<Jvm> start_client_jvm(const JvmEnvironment& environment, const LinuxHost& host);
// Blocks until such a JVM has loaded its classes. Throws std::runtime_error if it ends instead.
void await_client_jvm(Jvm& jvm);

class JavaClient final : public ChildProgram, private on_linux::ReadinessListener {
 public:
  // `name` is the incarnation, for messages.
  JavaClient(std::unique_ptr<Jvm> jvm, on_linux::LinuxExecutor& executor, std::string name,
             ClientProgram program, const Drill& drill, const Cell& cell);

  pid_t start() override;
  std::vector<ChannelRecord> read() override;
  void signalled(int number) override;
  // Throws if the client has failed.
  std::string ended(int status) override;

 private:
  void readable() override;
  void take_lines();
  // Returns false if the line is none of those above.
  bool take_line(const std::string& line, std::string& keys);
  void take_attempt(std::istringstream& fields);
  void take_outcome(std::istringstream& fields);
  reports::DeliveryRecord read_delivery(std::istringstream& fields) const;
  void take_pop(std::istringstream& fields);

  std::unique_ptr<Jvm> jvm_;
  on_linux::LinuxExecutor& executor_;
  std::string name_;
  ClientProgram program_;
  std::string settings_;
  Duration quiet_time_;
  std::optional<on_linux::DescriptorWatch> watch_;
  std::uint32_t number_ = 0;  // In the history.
  SendOutcome outcome_;       // Has the attempts since the last `done`.
  std::vector<ChannelRecord> records_;
  bool told_to_end_ = false;
};

}  // namespace drydock::scenarios
