// Converts a struct to bytes and back, for use within one process and its forked workers.
//
// The reports read every run many times, and parsing JSON each time would take longer than the run.
// The members of a struct are found by the compiler, so a new member needs no change here. The
// bytes depend on the build and are not validated: never store them, and never accept them from
// outside.
#pragma once

#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace drydock::cli {
namespace packing {

struct AnyMember {
  template <typename T>
  operator T() const&;
};

// Returns the largest number of initialisers that the aggregate accepts.
template <typename T, typename... Members>
consteval std::size_t member_count() {
  if constexpr (requires { T{Members()..., AnyMember()}; }) {
    return member_count<T, Members..., AnyMember>();
  } else {
    return sizeof...(Members);
  }
}

consteval std::size_t name_count(std::string_view names) {
  std::size_t count = 1;
  for (const char c : names) count += c == ',';
  return count;
}

// DRYDOCK_BIND_N(prefix, names) tries N structured bindings. Each has one name more than the last.
// clang-format off
#define DRYDOCK_NAMES_2(p) p##0, p##1
#define DRYDOCK_NAMES_4(p) DRYDOCK_NAMES_2(p##0), DRYDOCK_NAMES_2(p##1)
#define DRYDOCK_NAMES_8(p) DRYDOCK_NAMES_4(p##0), DRYDOCK_NAMES_4(p##1)
#define DRYDOCK_NAMES_16(p) DRYDOCK_NAMES_8(p##0), DRYDOCK_NAMES_8(p##1)
#define DRYDOCK_NAMES_32(p) DRYDOCK_NAMES_16(p##0), DRYDOCK_NAMES_16(p##1)
#define DRYDOCK_BIND_1(...) \
  if constexpr (kCount == name_count(#__VA_ARGS__)) { auto& [__VA_ARGS__] = value; visit(__VA_ARGS__); }
#define DRYDOCK_BIND_2(p, ...) DRYDOCK_BIND_1(__VA_ARGS__) DRYDOCK_BIND_1(__VA_ARGS__, p)
#define DRYDOCK_BIND_4(p, ...) DRYDOCK_BIND_2(p##a, __VA_ARGS__) DRYDOCK_BIND_2(p##a, __VA_ARGS__, DRYDOCK_NAMES_2(p))
#define DRYDOCK_BIND_8(p, ...) DRYDOCK_BIND_4(p##a, __VA_ARGS__) DRYDOCK_BIND_4(p##a, __VA_ARGS__, DRYDOCK_NAMES_4(p))
#define DRYDOCK_BIND_16(p, ...) DRYDOCK_BIND_8(p##a, __VA_ARGS__) DRYDOCK_BIND_8(p##a, __VA_ARGS__, DRYDOCK_NAMES_8(p))
#define DRYDOCK_BIND_32(p, ...) DRYDOCK_BIND_16(p##a, __VA_ARGS__) DRYDOCK_BIND_16(p##a, __VA_ARGS__, DRYDOCK_NAMES_16(p))
#define DRYDOCK_BIND_64(p, ...) DRYDOCK_BIND_32(p##a, __VA_ARGS__) DRYDOCK_BIND_32(p##a, __VA_ARGS__, DRYDOCK_NAMES_32(p))
// clang-format on

// Calls `visit` with all members of `value` as its arguments.
template <typename T>
void with_members(T& value, const auto& visit) {
  constexpr std::size_t kCount = member_count<std::remove_const_t<T>>();
  static_assert(kCount >= 1 && kCount <= 64);
  DRYDOCK_BIND_64(member, first)
}

template <typename T>
concept Optional = requires(T value) { value.has_value(); };

template <typename T>
concept Container = requires(T value) { value.clear(); };

}  // namespace packing

// Appends `value` to `bytes`.
template <typename T>
void pack(const T& value, std::string& bytes) {
  if constexpr (std::is_trivially_copyable_v<T>) {
    bytes.append(reinterpret_cast<const char*>(&value), sizeof(T));
  } else if constexpr (std::is_same_v<T, std::string>) {
    pack(value.size(), bytes);
    bytes += value;
  } else if constexpr (packing::Optional<T>) {
    pack(value.has_value(), bytes);
    if (value) pack(*value, bytes);
  } else if constexpr (packing::Container<T>) {
    pack(value.size(), bytes);
    for (const auto& element : value) {
      if constexpr (requires { typename T::mapped_type; }) {
        pack(element.first, bytes);
        pack(element.second, bytes);
      } else {
        pack(element, bytes);
      }
    }
  } else {
    packing::with_members(value, [&](const auto&... members) { (pack(members, bytes), ...); });
  }
}

// Overwrites `value` with the one at the beginning of `bytes`, and advances `bytes` past it.
template <typename T>
void unpack(std::string_view& bytes, T& value) {
  const auto next = [&bytes](auto part) {
    unpack(bytes, part);
    return part;
  };
  if constexpr (std::is_trivially_copyable_v<T>) {
    std::memcpy(static_cast<void*>(&value), bytes.data(), sizeof(T));
    bytes.remove_prefix(sizeof(T));
  } else if constexpr (std::is_same_v<T, std::string>) {
    const std::size_t length = next(std::size_t());
    value = bytes.substr(0, length);
    bytes.remove_prefix(length);
  } else if constexpr (packing::Optional<T>) {
    value.reset();
    if (next(false)) unpack(bytes, value.emplace());
  } else if constexpr (requires { value.resize(0); }) {
    value.resize(next(std::size_t()));
    for (auto& element : value) unpack(bytes, element);
  } else if constexpr (packing::Container<T>) {
    value.clear();
    for (std::size_t left = next(std::size_t()); left > 0; --left) {
      if constexpr (requires { typename T::mapped_type; }) {
        unpack(bytes, value[next(typename T::key_type())]);
      } else {
        value.insert(next(typename T::key_type()));
      }
    }
  } else {
    packing::with_members(value, [&](auto&... members) { (unpack(bytes, members), ...); });
  }
}

template <typename T>
std::string packed(const T& value) {
  std::string bytes;
  pack(value, bytes);
  return bytes;
}

template <typename T>
T unpacked(std::string_view bytes) {
  T value;
  unpack(bytes, value);
  return value;
}

}  // namespace drydock::cli
