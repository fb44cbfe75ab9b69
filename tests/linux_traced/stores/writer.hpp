// An ordinary program on a key-value store. It knows nothing about Drydock.
//
//   PROGRAM OPTIONS DIRECTORY ACKNOWLEDGED write|check
//
// It checks that the store has the records 1 to N and no other, with N at least ACKNOWLEDGED.
// With "write", it then adds the rest, and prints "ack N" for each record that it claims to be
// safe. OPTIONS has one of these words, and those of the store:
//
//   synced     Every write is synced.
//   unsafe     No write is synced, but each is acknowledged.
//   hybrid     Every third write is synced and acknowledged.
#pragma once

#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <map>
#include <string>

namespace store_writer {

constexpr int kRecords = 60;
constexpr int kWriteBufferBytes = 64 << 10;  // The records fill it four times.
using Records = std::map<std::string, std::string>;

struct Setup {
  std::string options;
  std::string directory;
  int acknowledged;
};

[[noreturn]] inline void fail(const std::string& why) {
  std::fprintf(stderr, "FAIL %s\n", why.c_str());
  _exit(1);
}

inline std::string key_of(int number) { return std::to_string(1000 + number); }
inline std::string value_of(int number) {
  return std::string(1 + number * 997 % 9000, static_cast<char>('a' + number % 26));
}

template <class Store>
int run(int count, char** arguments) {
  if (count != 5) return 2;
  const Setup setup{arguments[1], arguments[2], std::stoi(arguments[3])};
  mkdir(setup.directory.c_str(), 0755);
  Store store(setup);
  int number = 0;
  for (const auto& [key, value] : store.read_all()) {
    if (key != key_of(++number)) fail("hole: " + key_of(number) + " is missing before " + key);
    if (value != value_of(number)) fail("damage: " + key + " has a wrong value");
  }
  if (number < setup.acknowledged) fail("loss: " + key_of(number + 1) + " was acknowledged");
  while (arguments[4] == std::string("write") && ++number <= kRecords) {
    const bool promised = !setup.options.contains("hybrid") || number % 3 == 0;
    store.put(key_of(number), value_of(number), promised && !setup.options.contains("unsafe"));
    if (promised) std::printf("ack %d\n", number);
    std::fflush(stdout);
    usleep(2000);
  }
  return 0;
}

}  // namespace store_writer
