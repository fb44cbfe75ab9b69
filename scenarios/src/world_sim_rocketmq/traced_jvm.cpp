#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/rocketmq/client_classes.hpp"
#include "scenarios/src/rocketmq/server_launch.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"
#include "scenarios/src/workload/client_program.hpp"
#include "scenarios/src/world_sim_rocketmq/isa_level.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::string_view kShownRoot = "/drydock";
constexpr const char* kShownJdk = "/drydock/jdk";
constexpr const char* kShownJava = "/drydock/jdk/bin/java";
constexpr const char* kShownHome = "/drydock/rocketmq";
constexpr const char* kShownConf = "/drydock/rocketmq/conf/server.conf";
constexpr const char* kShownArchive = "/drydock/classes.jsa";
constexpr const char* kShownClient = "/drydock/client";
constexpr const char* kSpinLock = "org/apache/rocketmq/store/PutMessageSpinLock.lock";
constexpr const char* kLoader = "/lib64/ld-linux-x86-64.so.2";

// The dynamic loader refuses a program that needs more than the processor has.
bool fits_pinned_processor(const Jdk& jdk) {
  return std::ranges::none_of(
      std::array<std::string, 6>{jdk.java(), jdk.home + "/lib/server/libjvm.so",
                                 jdk.home + "/jre/lib/amd64/server/libjvm.so", kLoader,
                                 "/lib64/libc.so.6", "/lib/x86_64-linux-gnu/libc.so.6"},
      [](const std::string& file) { return needed_isa_level(file) > 2; });
}

// Returns the real jars by their fixed names. The same jars give the same order in any directory.
std::map<std::string, std::string> shown_jars(const RocketMqInstall& install) {
  std::map<std::string, std::string> jars;
  const auto add = [&jars](const std::filesystem::path& jar) {
    if (jar.extension() == ".jar")
      jars[fmt::format("{}/lib/{}", kShownHome, jar.filename().string())] = jar;
  };
  if (install.class_path.ends_with("/*")) {
    for (const auto& entry : std::filesystem::directory_iterator(
             std::filesystem::path(install.class_path).parent_path()))
      add(entry);
  } else {
    std::istringstream paths(install.class_path);
    for (std::string path; std::getline(paths, path, ':');) add(path);
  }
  return jars;
}

std::vector<std::string> tracing_options(const Jdk& jdk) {
  std::vector<std::string> options = {
      kShownJava, "-XX:+UnlockDiagnosticVMOptions",
      // A thread that waits in an interpreted loop would starve a background compiler.
      "-Xbatch", "-XX:CICompilerCount=2",
      // Runs are short, so the quick compiler starts early, and only very hot code is optimised.
      // The timer wheel's scan is such code. It takes twenty times as long without that.
      "-XX:Tier3BackEdgeThreshold=10000", "-XX:Tier4InvocationThreshold=100000",
      "-XX:Tier4MinInvocationThreshold=100000", "-XX:Tier4BackEdgeThreshold=100000",
      "-XX:Tier4CompileThreshold=5000000",
      // The tracer recognises only a loop without counters. These options make the optimiser give
      // up on the spin lock at once, and the quick compiler then leaves its counters out.
      "-XX:CompileCommand=quiet", fmt::format("-XX:CompileCommand=dontinline,{}", kSpinLock),
      fmt::format("-XX:CompileCommand=option,{},intx,MaxNodeLimit,1", kSpinLock),
      fmt::format("-XX:CompileCommand=option,{},double,CompileThresholdScaling,0.00003", kSpinLock),
      // The heap may reach the broker's -Xmx, but takes only the real memory that it needs.
      "-XX:+UseSerialGC", "-Xms64m", "-Xmn32m",
      "-verbose:gc",  // See is_about_collection.
      // No client uses TLS, and each start would generate two RSA keys for it.
      "-Dtls.server.mode=disabled",
      // RocketMQ sizes its thread pools by this number.
      "-XX:ActiveProcessorCount=4",
      // A parallel stream would spin, with a counter, while a preempted thread is stealing its
      // task.
      "-Djava.util.concurrent.ForkJoinPool.common.parallelism=0",
      // Without this option, JNA starts ldconfig to find the C library.
      "-Djna.platform.library.path=/lib/x86_64-linux-gnu:/lib64:/usr/lib",
      // This option matters only where CPUID cannot be pinned.
      "-XX:UseAVX=0", "-XX:ErrorFile=/dev/null", "-Dfile.encoding=UTF-8", "-Duser.timezone=UTC",
      "-Duser.home=/home/rocketmq"};
  if (jdk.major >= 11) options.emplace_back("-XX:-UseDynamicNumberOfCompilerThreads");
  // The JVM cannot see whether it needs this. The timer wheel's scan gains a quarter.
  if (jdk.major >= 15) options.emplace_back("-XX:+IntelJccErratumMitigation");
  return options;
}

std::string digest_of_file(const std::string& path) {
  std::ifstream file(path);
  std::string piece(1 << 20, 0);
  std::string digests;
  while (file.read(piece.data(), std::ssize(piece)).gcount() > 0)
    digests += digest(std::string_view(piece).substr(0, file.gcount()));
  return digest(digests);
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
  sim::traced::Options options{
      .executable = kShownJava,
      .arguments = tracing_options(install.jdk),
      // Without the second variable, RocksDB's loader starts a shell to look for musl.
      .environment = {fmt::format("ROCKETMQ_HOME={}", kShownHome), "ROCKSDB_MUSL_LIBC=false"},
      .compute_limit = Duration::s(120),
      .system_paths = {"/lib", "/lib64", "/usr/lib", "/usr/lib64"},
      .renamed = shown_jars(install),
      .texts = {{"/etc/os-release", ""}},
      .pins_processor = fits_pinned_processor(install.jdk)};
  std::string class_path;
  for (const auto& [shown, real] : options.renamed)
    class_path += (class_path.empty() ? "" : ":") + shown;
  options.arguments.insert(options.arguments.end(), {"-cp", class_path});
  std::ranges::move(java_options(install.jdk), std::back_inserter(options.arguments));
  if (!archive.empty()) {
    options.renamed[kShownArchive] = archive;
    options.arguments.insert(
        options.arguments.end(),
        {"-Xshare:auto", fmt::format("-XX:SharedArchiveFile={}", kShownArchive)});
    if (install.jdk.major >= 14) options.arguments.emplace_back("-XX:ArchiveRelocationMode=0");
  }
  options.special_paths.emplace_back(kShownRoot);
  options.renamed[kShownJdk] = install.jdk.home;
  for (const auto& [name, text] : home_files())
    options.texts[fmt::format("{}/{}", kShownHome, name)] = text;
  return options;
}

void add_server(const RocketMqInstall& install, const ProgramSpec& spec, const std::string& conf,
                sim::traced::Options& jvm) {
  jvm.texts[kShownConf] = conf;
  std::ranges::move(server_options(install, spec, Watched::by_tracer),
                    std::back_inserter(jvm.arguments));
  std::ranges::move(server_arguments(spec, kShownHome, kShownConf),
                    std::back_inserter(jvm.arguments));
}

void add_client(const RocketMqInstall& install, const ProgramSpec& spec, std::uint32_t address,
                sim::traced::Options& jvm) {
  // A producer logs only errors, because it would warn of each failed attempt, with the whole body.
  const char* const logs_as =
      std::holds_alternative<ProducerSpec>(spec.client->spec) ? "namesrv" : "broker";
  jvm.interactive = true;
  jvm.renamed[kShownClient] = client_classes_of(install);
  // A class archive stays valid if the class path grows only at its end.
  *std::next(std::ranges::find(jvm.arguments, "-cp")) += fmt::format(":{}", kShownClient);
  jvm.arguments.push_back("-Ddrydock.host=" + address_text(address));
  std::ranges::move(client_arguments(fmt::format("{}/conf/logback_{}.xml", kShownHome, logs_as)),
                    std::back_inserter(jvm.arguments));
}

std::string digest_of_programs(const RocketMqInstall& install) {
  std::map<std::string, std::string> files = {{"program", "/proc/self/exe"}};
  for (const char* const name :
       {"lib/modules", "lib/server/libjvm.so", "jre/lib/rt.jar", "jre/lib/amd64/server/libjvm.so"})
    files[name] = install.jdk.home + "/" + name;
  std::string all;
  for (const auto& [name, value] : platform_of(install, files, {}))
    all += fmt::format("{}={}\n", name, value);
  return digest(all);
}

std::map<std::string, std::string> platform_of(const RocketMqInstall& install,
                                               std::map<std::string, std::string> opened,
                                               const std::map<std::string, std::string>& listings) {
  utsname system = {};
  ::uname(&system);
  std::map<std::string, std::string> platform = {
      {"processor", sim::traced::processor_of_programs(fits_pinned_processor(install.jdk))},
      {"kernel", system.release},
      {"JDK", install.jdk.version}};
  opened.merge(shown_jars(install));
  // The real kernel opens these two.
  opened.insert({{kShownJava, install.jdk.java()}, {kLoader, kLoader}});
  const auto key_of = [](const std::string& name) {
    return name.substr(name.starts_with(fmt::format("{}/", kShownRoot)) ? kShownRoot.size() + 1
                                                                        : 0);
  };
  for (const auto& [name, real] : opened) platform[key_of(name)] = digest_of_file(real);
  for (const auto& [name, listing] : listings) platform[key_of(name) + "/ (listing)"] = listing;
  return platform;
}

}  // namespace drydock::scenarios
