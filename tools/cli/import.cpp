// drydock import: collects an operator's files for tools/cluster_file.
#include "tools/cluster_file/import.hpp"

#include "scenarios/src/readers/input_file.hpp"
#include "scenarios/src/readers/read_input.hpp"
#include "tools/cli/calibrate.hpp"
#include "tools/cli/import_options.hpp"
#include "tools/cluster_file/running_cluster.hpp"
#include "tools/store/shape.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

std::vector<scenarios::Source> read_manifests(const std::vector<std::string>& paths) {
  std::vector<scenarios::Source> files;
  for (const std::string& path : paths) {
    files.push_back(
        {path == "-" ? "stdin" : path, readers::read_file(path == "-" ? "/dev/stdin" : path)});
  }
  return files;
}

}  // namespace

int import_files(const ImportOptions& options) {
  if (options.conf.empty() && options.k8s.empty() && !options.jvm && !options.sysctl &&
      options.fio.empty() && !options.store && !options.from) {
    throw scenarios::InputError(
        "nothing to import; give --conf, --from, --k8s, --jvm, --sysctl, --fio or --store");
  }
  readers::ImportSources sources{.memory = options.memory,
                                 .file_system = options.file_system,
                                 .jdk = options.jdk,
                                 .fio_files = options.fio};
  if (options.rocketmq) {
    sources.release = release_of(options.rocketmq);
    // The release decides whether a pod's CommitLog is on its volume.
    sources.input.values[scenarios::kReleaseName] = {std::string(version_of(*sources.release)),
                                                     "--rocketmq"};
  }
  readers::read_conf_arguments(options.conf, sources.input);
  if (options.from) read_running_cluster(*options.from, sources.input);
  sources.manifests = read_manifests(options.k8s);
  if (options.jvm) sources.jvm = scenarios::Source{*options.jvm, readers::read_file(*options.jvm)};
  if (options.sysctl)
    sources.sysctl = scenarios::Source{*options.sysctl, readers::read_file(*options.sysctl)};
  if (options.store) {
    const MeasuredShape shape = measure_shape(*options.store);
    sources.store = shape.store;
    sources.store_directory = *options.store;
    std::ranges::copy(shape.ignored, std::back_inserter(sources.input.ignored));
  }
  if (!options.fio.empty()) {
    sources.disk = calibration_of({.fio = options.fio, .base = options.base}, "imported");
  }

  check_output_file("--out", options.out, OutputKind::cluster);
  const readers::Imported imported = readers::import_cluster(sources, terminal_width());
  write_file(options.out, imported.file_text);
  const char* before_cluster = imported.single_pods ? "k8s/failover " : "";
  if (sources.input.conf.empty() && options.k8s.empty()) before_cluster = "--conf broker.conf ";
  print_plain(imported.summary + "Wrote " + options.out + ". Next: drydock run " + before_cluster +
              "--cluster " + path_word(options.out) + "\n");
  return 0;
}

}  // namespace drydock::cli
