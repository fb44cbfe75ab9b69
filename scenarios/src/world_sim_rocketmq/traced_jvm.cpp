#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "scenarios/src/rocketmq/access_control.hpp"
#include "scenarios/src/rocketmq/client_classes.hpp"
#include "scenarios/src/rocketmq/server_launch.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"
#include "scenarios/src/workload/client_program.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kShownConf = "/drydock/rocketmq/conf/server.conf";
constexpr const char* kShownProxyConf = "/drydock/rocketmq/conf/rmq-proxy.json";
constexpr const char* kShownClient = "/drydock/client";

void add_classes(const RocketMqInstall& install, JavaPart part, sim::traced::Options& jvm) {
  jvm.renamed[kShownClient] = client_classes_of(install, part);
  // A class archive stays valid if the class path grows only at its end.
  *std::next(std::ranges::find(jvm.arguments, "-cp")) += fmt::format(":{}", kShownClient);
}

bool needs_launcher(const RocketMqInstall& install) {
  return install.jdk.major == 8 && !is_grpc(install.version);
}

}  // namespace

bool is_about_collection(std::string_view line) {
  return line.starts_with('[') && (line.contains("] GC(") || line.ends_with("] Using Serial") ||
                                   line.starts_with("[GC ") || line.starts_with("[Full GC "));
}

void check_jars(const RocketMqInstall& install) {
  std::map<std::string, std::string> modules;
  for (const auto& [shown, real] : shown_jars(install)) {
    const std::string name = std::filesystem::path(shown).stem().string() + "-";
    const auto [first, is_new] =
        modules.emplace(name.substr(0, name.find_first_of("0123456789")), real);
    if (!is_new && name.starts_with("rocketmq-"))
      throw InputError(fmt::format("{} would hide the classes of {}; remove one of the two",
                                   first->second, real));
  }
}

sim::traced::Options traced_jvm(const RocketMqInstall& install, const std::string& archive) {
  sim::traced::Options options = jvm_profile(install.jdk, JvmUse::rocketmq);
  add_rocketmq_jars(install, options);
  // Without this variable, RocksDB's loader starts a shell to look for musl.
  options.environment.emplace_back("ROCKSDB_MUSL_LIBC=false");
  options.system_paths = {"/lib", "/lib64", "/usr/lib", "/usr/lib64"};
  options.texts["/etc/os-release"] = "";
  std::ranges::move(java_options(install.jdk), std::back_inserter(options.arguments));
  if (!archive.empty()) add_class_archive(install.jdk, archive, options);
  return options;
}

void add_server(const RocketMqInstall& install, const ProgramSpec& spec, const ServerConf& conf,
                sim::traced::Options& jvm) {
  jvm.texts[kShownConf] = conf.own;
  if (spec.proxy) jvm.texts[kShownProxyConf] = conf.proxy;
  std::ranges::move(server_options(install, spec, Watched::by_tracer),
                    std::back_inserter(jvm.arguments));
  std::vector<std::string> words = server_arguments(spec, kShownHome, kShownConf, kShownProxyConf);
  if (needs_launcher(install) && std::holds_alternative<BrokerProgram>(spec.program)) {
    add_classes(install, JavaPart::launcher, jvm);
    const auto is_option = [](const std::string& word) { return word.starts_with('-'); };
    words.insert(std::ranges::find_if_not(words, is_option), "drydock.Launcher");
  }
  std::ranges::move(words, std::back_inserter(jvm.arguments));
}

void add_recovery(const RocketMqInstall& install, const ProgramSpec& broker,
                  sim::traced::Options& jvm) {
  if (!std::filesystem::exists(client_classes_of(install, JavaPart::recovery)))
    prepare_rocketmq(install, ScratchDirectory(), JavaPart::recovery);
  jvm.interactive = true;
  add_classes(install, JavaPart::recovery, jvm);
  std::ranges::move(server_options(install, broker, Watched::by_tracer),
                    std::back_inserter(jvm.arguments));
  for (const char* const prefix : {"", "rmq."})
    jvm.arguments.push_back(fmt::format("-D{}logback.configurationFile={}/conf/logback_broker.xml",
                                        prefix, kShownHome));
  // What the first recoveries do not compile, each copy of the JVM would compile again.
  if (install.jdk.major > 8 && std::ranges::contains(jvm.arguments, "-XX:TieredStopAtLevel=1"))
    jvm.arguments.emplace_back("-XX:CompileThresholdScaling=0.02");
  if (needs_launcher(install)) jvm.arguments.emplace_back("drydock.Launcher");
  jvm.arguments.emplace_back("drydock.Recovery");
}

void prepare_launcher(const RocketMqInstall& install) {
  if (needs_launcher(install) &&
      !std::filesystem::exists(client_classes_of(install, JavaPart::launcher)))
    prepare_rocketmq(install, ScratchDirectory(), JavaPart::launcher);
}

void add_access_files(const ProgramSpec& spec, sim::traced::Options& jvm) {
  const auto* const broker = std::get_if<BrokerProgram>(&spec.program);
  const std::vector<std::uint32_t> none;
  for (const auto& [name, text] : access_files(broker != nullptr ? broker->broker_addresses : none))
    jvm.texts[fmt::format("{}/{}", kShownHome, name)] = text;
}

void add_client(const RocketMqInstall& install, const ProgramSpec& spec, std::uint32_t address,
                sim::traced::Options& jvm) {
  // A producer logs only errors, because it would warn of each failed attempt, with the whole body.
  const char* const logs_as =
      std::holds_alternative<ProducerSpec>(spec.client->spec) ? "namesrv" : "broker";
  jvm.interactive = true;
  add_classes(install, JavaPart::client, jvm);
  jvm.arguments.push_back("-Ddrydock.host=" + address_text(address));
  std::ranges::move(
      client_arguments(install, fmt::format("{}/conf/logback_{}.xml", kShownHome, logs_as)),
      std::back_inserter(jvm.arguments));
}

}  // namespace drydock::scenarios
