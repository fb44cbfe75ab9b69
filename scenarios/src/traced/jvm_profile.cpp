#include "scenarios/src/traced/jvm_profile.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <sstream>

#include "scenarios/src/traced/isa_level.hpp"

namespace drydock::scenarios {
namespace {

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

std::vector<std::string> tracing_options(const Jdk& jdk, JvmUse use) {
  std::vector<std::string> options = {kShownJava};
  const auto add = [&options](std::initializer_list<std::string> more) {
    options.insert(options.end(), more);
  };
  const auto add_for_rocketmq = [&](std::initializer_list<std::string> more) {
    if (use == JvmUse::rocketmq) add(more);
  };
  // A thread that waits in an interpreted loop would starve a background compiler.
  add({"-XX:+UnlockDiagnosticVMOptions", "-Xbatch", "-XX:CICompilerCount=2"});
  // Runs are short, so the quick compiler starts early, and only very hot code is optimised.
  // The timer wheel's scan is such code. It takes twenty times as long without that.
  add_for_rocketmq({"-XX:Tier3BackEdgeThreshold=10000", "-XX:Tier4InvocationThreshold=100000",
                    "-XX:Tier4MinInvocationThreshold=100000", "-XX:Tier4BackEdgeThreshold=100000",
                    "-XX:Tier4CompileThreshold=5000000"});
  // The tracer recognises only a loop without counters. These options make the optimiser give
  // up on the spin lock at once, and the quick compiler then leaves its counters out. JDK 8
  // ignores the last option, and has Launcher.java instead.
  add_for_rocketmq(
      {"-XX:CompileCommand=quiet", fmt::format("-XX:CompileCommand=dontinline,{}", kSpinLock),
       fmt::format("-XX:CompileCommand=option,{},{},MaxNodeLimit,1", kSpinLock,
                   jdk.major == 8 ? "uintx" : "intx"),
       fmt::format("-XX:CompileCommand=option,{},double,CompileThresholdScaling,0.00003",
                   kSpinLock)});
  // Without the optimiser, no compiled loop has counters.
  if (use == JvmUse::application) add({"-XX:TieredStopAtLevel=1"});
  add({"-XX:+UseSerialGC"});
  // The heap may reach the broker's -Xmx, but takes only the real memory that it needs.
  add_for_rocketmq({"-Xms64m", "-Xmn32m",
                    "-verbose:gc",  // See is_about_collection.
                    // No client uses TLS, and each start would generate two RSA keys for it.
                    "-Dtls.server.mode=disabled"});
  // RocketMQ sizes its thread pools by this number.
  add({"-XX:ActiveProcessorCount=4"});
  // A parallel stream would spin, with a counter, while a preempted thread is stealing its task.
  add_for_rocketmq({"-Djava.util.concurrent.ForkJoinPool.common.parallelism=0"});
  // Without this option, JNA starts ldconfig to find the C library.
  add({"-Djna.platform.library.path=/lib/x86_64-linux-gnu:/lib64:/usr/lib",
       // This option matters only where CPUID cannot be pinned.
       "-XX:UseAVX=0", "-XX:ErrorFile=/dev/null", "-Dfile.encoding=UTF-8", "-Duser.timezone=UTC"});
  add_for_rocketmq({"-Duser.home=/home/rocketmq"});
  if (jdk.major >= 11) add({"-XX:-UseDynamicNumberOfCompilerThreads"});
  // The JVM cannot see whether it needs this. The timer wheel's scan gains a quarter.
  if (jdk.major >= 15) add({"-XX:+IntelJccErratumMitigation"});
  return options;
}

}  // namespace

sim::traced::Options jvm_profile(const Jdk& jdk, JvmUse use) {
  sim::traced::Options options{.executable = kShownJava,
                               .arguments = tracing_options(jdk, use),
                               .compute_limit = Duration::s(120),
                               .renamed = {{kShownJdk, jdk.home}},
                               .pins_processor = fits_pinned_processor(jdk)};
  options.special_paths.emplace_back(kShownRoot);
  return options;
}

void add_class_archive(const Jdk& jdk, const std::string& archive, sim::traced::Options& jvm) {
  jvm.renamed[kShownArchive] = archive;
  jvm.arguments.insert(jvm.arguments.end(),
                       {"-Xshare:auto", fmt::format("-XX:SharedArchiveFile={}", kShownArchive)});
  if (jdk.major >= 14) jvm.arguments.emplace_back("-XX:ArchiveRelocationMode=0");
}

void add_rocketmq_jars(const RocketMqInstall& install, sim::traced::Options& jvm) {
  std::string class_path;
  for (const auto& [shown, real] : shown_jars(install)) {
    class_path += (class_path.empty() ? "" : ":") + shown;
    jvm.renamed[shown] = real;
  }
  jvm.arguments.insert(jvm.arguments.end(), {"-cp", class_path});
  jvm.environment.push_back(fmt::format("ROCKETMQ_HOME={}", kShownHome));
  for (const auto& [name, text] : home_files())
    jvm.texts[fmt::format("{}/{}", kShownHome, name)] = text;
}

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

std::map<std::string, std::string> platform_of(const Jdk& jdk, RealUse used) {
  // The real kernel opens these two.
  used.files.insert({{kShownJava, jdk.java()}, {kLoader, kLoader}});
  std::map<std::string, std::string> platform = platform_of(used, fits_pinned_processor(jdk));
  platform["JDK"] = jdk.version;
  return platform;
}

std::string digest_of_programs(const Jdk& jdk, std::map<std::string, std::string> files) {
  files["program"] = "/proc/self/exe";
  for (const char* const name :
       {"lib/modules", "lib/server/libjvm.so", "jre/lib/rt.jar", "jre/lib/amd64/server/libjvm.so"})
    files[name] = jdk.home + "/" + name;
  return digest_of_platform(platform_of(jdk, {.files = std::move(files)}));
}

}  // namespace drydock::scenarios
