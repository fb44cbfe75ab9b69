#include "scenarios/src/rocketmq/java_command.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/workload/client_program.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::size_t kLoggedErrorBytesMax = 300;

bool names_exception(const std::string& line) {
  return line.contains("Exception") || line.contains("Error:");
}

// An exception is printed on the line of its message.
std::string logback_configuration(std::string_view level, std::string_view package = "") {
  return fmt::format(R"(<configuration>
  <appender name="out" class="{}ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %replace(%msg %ex{{0}}){{'\s+', ' '}}%nopex%n</pattern></encoder>
  </appender>
  <root level="{}"><appender-ref ref="out"/></root>
</configuration>
)",
                     package, level);
}

}  // namespace

const RocketMqInstall& RocketMqInstall::named(const std::string& name) const {
  if (others.contains(name)) return *others.at(name);
  if (!asks_for_java(name) || name == kServersClient || name == faults::kInitialRelease)
    return *this;
  throw InputError("only drydock run can use the second release " + name +
                   "; remove it from the drill");
}

const RocketMqInstall& RocketMqInstall::of(const ProgramSpec& spec) const {
  if (spec.client != nullptr) return named(client_after(*spec.client, spec.upgrade));
  return spec.upgrade == nullptr ? *this : named(jars_of(*spec.upgrade));
}

std::set<std::string> clients_of(const Drill& drill) {
  std::set<std::string> clients;
  for (const ProducerSpec& producer : drill.producers) clients.insert(producer.client);
  for (const ConsumerSpec& consumer : drill.consumers) clients.insert(consumer.client);
  return clients;
}

std::set<std::string> clients_in(const Drill& drill, const Cell& cell) {
  std::set<std::string> clients = clients_of(drill);
  for (const FaultSpec& fault : cell.faults) {
    if (fault.kind == faults::FaultKind::operator_upgrade && !selects_server(drill, fault.on))
      clients.insert(jars_of(fault.parameters));
  }
  return clients;
}

std::vector<std::string> java_options(const Jdk& jdk) {
  std::vector<std::string> options = {"-XX:-UsePerfData",  // Its file would be in /tmp.
                                      "-Djava.net.preferIPv4Stack=true"};
  if (jdk.major > 8) options.emplace_back("-XX:-CreateCoredumpOnCrash");
  return options;
}

// RocketMQ 4.9 requires the first two names, and the proxy of 5.0.0 the third. The proxy of 5.1
// needs the file of accounts even without access control.
std::map<std::string, std::string> home_files() {
  return {{"conf/logback_broker.xml", logback_configuration("INFO")},
          {"conf/logback_namesrv.xml", logback_configuration("ERROR")},
          {"conf/logback_proxy.xml", logback_configuration("INFO")},
          {"conf/logback_grpc.xml", logback_configuration("ERROR", "org.apache.rocketmq.shaded.")},
          {"conf/logback_client.xml", logback_configuration("OFF")},
          {"conf/plain_acl.yml", "accounts: []\n"}};
}

std::vector<std::string> client_arguments(const RocketMqInstall& install,
                                          const std::string& logging) {
  // Netty's native transport would need a writable /tmp. On Linux it could also use IPv6.
  if (is_grpc(install.version))
    return {"-Xmx512m", "-XX:TieredStopAtLevel=1",
            "-Drocketmq.logback.configurationFile=" + logging.substr(0, logging.rfind('_')) +
                "_grpc.xml",
            "-Dorg.apache.rocketmq.shaded.io.grpc.netty.shaded.io.netty.transport.noNative=true",
            "drydock.Grpc"};
  std::vector<std::string> words = {"-Xmx512m", "-XX:TieredStopAtLevel=1",
                                    "-Drmq.logback.configurationFile=" + logging,
                                    // RocketMQ 4.9 reads these two instead.
                                    "-Dlogback.configurationFile=" + logging,
                                    "-Drocketmq.client.logUseSlf4j=true", "drydock.Remoting"};
  // Netty 4.0, which old clients have, does not load without this on a modular JDK.
  if (install.jdk.major > 8 && install.class_path.contains("netty-all-4.0."))
    words.insert(words.begin(), "--add-opens=java.base/java.nio=ALL-UNNAMED");
  return words;
}

std::vector<std::string> server_arguments(const ProgramSpec& spec, const std::string& home,
                                          const std::string& conf, const std::string& proxy_conf) {
  const auto* const controller = std::get_if<ControllerConfiguration>(&spec.program);
  const bool name_server = std::holds_alternative<NameServerConfiguration>(spec.program);
  // A controller's events are in its INFO lines, so it logs as a broker does.
  const std::string logging = fmt::format("-Drmq.logback.configurationFile={}/conf/logback_{}.xml",
                                          home, name_server ? "namesrv" : "broker");
  if (spec.proxy)
    return {logging,
            "-Dtls.server.mode=disabled",
            "org.apache.rocketmq.proxy.ProxyStartup",
            "-pc",
            proxy_conf,
            "-bc",
            conf};
  if (name_server || controller != nullptr) {
    return {logging,
            name_server || controller->name_server
                ? "org.apache.rocketmq.namesrv.NamesrvStartup"
                : "org.apache.rocketmq.controller.ControllerStartup",
            "-c", conf};
  }
  return {logging, "org.apache.rocketmq.broker.BrokerStartup", "-c", conf};
}

void FailureLine::remember(const std::string& line) {
  // An exception without a message says little, so it gets its first place in the broker.
  const bool bare = !first_message_.empty() && !first_message_.contains(' ');
  if (bare && line.starts_with("\tat org.apache.rocketmq.") && !line.contains(".common."))
    first_message_ += " " + line.substr(1);
  constexpr std::array kHarmless = {"INFO",         "WARN", "SLF4J", "OpenJDK",
                                    "Java HotSpot", "\t",   "The "};
  const auto begins_line = [&line](const char* prefix) { return line.starts_with(prefix); };
  // MappedFileQueue only warns of a file of the wrong size, although the start then fails.
  const bool fatal = line.starts_with("WARN ") && line.contains(" length not matched ");
  if (line.size() < 2 || (!fatal && std::ranges::any_of(kHarmless, begins_line))) return;
  // From JDK 24 on, the JVM calls it an error that it uses only a part of the class archive.
  if (line.contains("][error][cds]") || names_exception(first_message_)) return;
  if (fatal || line.starts_with("ERROR ")) {
    last_error_ = line.substr(line.find(' ') + 1, kLoggedErrorBytesMax);
    last_error_.erase(last_error_.find_last_not_of(' ') + 1);
  } else if (first_message_.empty() || first_message_.ends_with("initialization of VM") ||
             names_exception(line)) {
    first_message_ = line;
  }
}

// A broker that cannot load a file logs that, and often throws something unrelated afterwards.
std::string FailureLine::text() const {
  if (first_message_.empty()) return last_error_.empty() ? "it printed no error" : last_error_;
  return last_error_.empty() ? first_message_ : last_error_ + "; then " + first_message_;
}

}  // namespace drydock::scenarios
