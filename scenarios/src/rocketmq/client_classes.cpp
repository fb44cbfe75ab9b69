#include "scenarios/src/rocketmq/client_classes.hpp"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <utility>

#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/rocketmq/embedded.hpp"

namespace drydock::scenarios {
namespace {

bool is_needed(std::string_view source, const std::string& version, JavaPart part) {
  if (source == "Launcher.java") return part != JavaPart::client;
  if (source.starts_with("Recover")) return part == JavaPart::recovery;
  if (part != JavaPart::client) return false;
  if (source == "Client.java" || source == "Schedule.java") return true;
  if (source == "PopConsumer.java" && version.starts_with("4.")) return false;
  return source.starts_with("Grpc") == is_grpc(version);
}

// Compiles the client into `directory`/classes. Throws InputError.
void compile_client(const RocketMqInstall& install, const ScratchDirectory& scratch,
                    const std::string& directory, JavaPart part) {
  std::vector<std::string> words = {"javac", "-J-XX:-UsePerfData", "-J-XX:TieredStopAtLevel=1",
                                    "-J-Xmx256m"};
  words.insert(words.end(), {"-cp", install.class_path, "-proc:none", "-nowarn", "-d", "classes"});
  std::filesystem::create_directories(directory + "/classes");
  for (const EmbeddedBytes& source : java_client_sources()) {
    if (!is_needed(source.name, install.version, part)) continue;
    write_whole_file(fmt::format("{}/{}", directory, source.name), source.content);
    words.emplace_back(source.name);
  }
  faults::Pipe output;
  const pid_t child = faults::start_child({.program = install.jdk.home + "/bin/javac",
                                           .arguments = words,
                                           .directory = directory,
                                           .group = scratch.group(),
                                           .output = output.write_end.get(),
                                           .inherited = {scratch.lifeline()},
                                           .environment = {{"LC_ALL=C.UTF-8"}}});
  output.write_end.close();
  const std::string text = faults::read_to_end(output.read_end);
  const int status = faults::wait_for_child(child);
  if (status == 0) return;
  throw InputError(fmt::format(
      "the JDK in {} cannot compile the client for RocketMQ {} ({}); check that it has all "
      "jars of the release, and enough memory (ulimit -v)",
      install.jdk.home, install.version,
      text.empty() ? text_of_wait_status(status) : text.substr(0, text.find('\n'))));
}

}  // namespace

void write_whole_file(const std::string& path, std::string_view content) {
  std::filesystem::create_directories(std::filesystem::path(path).parent_path());
  std::ofstream out(path);
  out << content << std::flush;
  if (!out) throw std::runtime_error(path + ": cannot be written");
}

std::string text_of_wait_status(int status) {
  return WIFSIGNALED(status) ? fmt::format("signal {}", WTERMSIG(status))
                             : fmt::format("exit status {}", WEXITSTATUS(status));
}

std::string client_classes_of(const RocketMqInstall& install, JavaPart part) {
  std::string inputs = fmt::format("{}\n{}\n{}\n", install.jdk.home + install.jdk.version,
                                   install.class_path, install.version);
  for (const EmbeddedBytes& source : java_client_sources()) inputs += source.content;
  constexpr std::array kNames = {"client", "launcher", "recovery"};
  return fmt::format("{}/{}-{}", install.cache, kNames.at(std::to_underlying(part)),
                     digest(inputs));
}

void prepare_rocketmq(const RocketMqInstall& install, const ScratchDirectory& scratch,
                      JavaPart part) {
  namespace files = std::filesystem;
  const std::string classes = client_classes_of(install, part);
  std::error_code error;
  if (files::exists(classes, error)) return;
  const std::string directory = scratch.path() + "/client";
  compile_client(install, scratch, directory, part);
  // The rename shows other invocations all classes or none.
  const std::string partial = fmt::format("{}.{}", classes, ::getpid());
  files::create_directories(install.cache, error);
  if (!error) files::copy(directory + "/classes", partial, files::copy_options::recursive, error);
  if (!error) files::rename(partial, classes, error);
  std::error_code ignored;
  files::remove_all(partial, ignored);
  if (files::exists(classes, ignored)) return;
  throw InputError(fmt::format("cannot write to the cache {}: {}; make it writable", install.cache,
                               error.message()));
}

}  // namespace drydock::scenarios
