// Pure: what a node says of itself in its reservation key, and what a report says of a pair.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/types/reservations.hpp"

namespace drydock {

// From the highest bit: cluster 16, node 8, incarnation 32, round 7, processing 1 (design, section
// 5). Node 1 of cluster 2 in its third incarnation, recovering in round 4: 0002 01 00000003 09.
struct FenceKey {
  static constexpr std::uint8_t kRounds = 128;

  std::uint16_t cluster = 0;  // Not 0, so that no key is.
  std::uint8_t node = 0;      // 0 or 1.
  // Higher with each registration. It stays for as long as the node holds the reservation.
  std::uint32_t incarnation = 0;
  // Tells one recovery of an incarnation from the next. Without `processing` it is 0, or 1 in an
  // offer.
  std::uint8_t round = 0;
  bool processing = false;  // Check, replay or recovery are under way.

  constexpr FenceKey plain() const { return {cluster, node, incarnation}; }
  // A shadow cannot write to the disk, so it registers this key to say that it has a network.
  constexpr FenceKey offer() const { return {cluster, node, incarnation, 1}; }
  constexpr bool same_node(FenceKey other) const {
    return cluster == other.cluster && node == other.node;
  }
  constexpr ReservationKey packed() const {
    return {std::uint64_t{cluster} << 48 | std::uint64_t{node} << 40 |
            std::uint64_t{incarnation} << 8 | std::uint64_t{round} << 1 |
            std::uint64_t{processing}};
  }
  // Any 64 bits are a key, if not one of ours.
  static constexpr FenceKey unpacked(std::uint64_t bits) {
    return {static_cast<std::uint16_t>(bits >> 48), static_cast<std::uint8_t>(bits >> 40),
            static_cast<std::uint32_t>(bits >> 8), static_cast<std::uint8_t>((bits >> 1) % kRounds),
            (bits & 1) != 0};
  }
  friend constexpr bool operator==(FenceKey, FenceKey) = default;
};

// The registrations as one node of a pair sees them. None: there is no such registrant.
struct FenceView {
  std::optional<FenceKey> holder = std::nullopt;  // It may be of another cluster.
  std::optional<FenceKey> own = std::nullopt;
  std::optional<FenceKey> peer = std::nullopt;
  // Of this node under a host identifier that it no longer has.
  std::optional<FenceKey> former = std::nullopt;

  bool holds() const { return own && holder == own; }
  friend bool operator==(const FenceView&, const FenceView&) = default;
};

// Of several registrants of one kind, that which holds, or else the newest.
inline FenceView view_of(const ReservationReport& report, FenceKey self,
                         const HostIdentifier& identifier) {
  FenceView view;
  for (const Registrant& registrant : report.registrants) {
    const FenceKey key = FenceKey::unpacked(registrant.key.value);
    if (registrant.holds) view.holder = key;
    if (key.cluster != self.cluster) continue;
    const auto offer_to = [&](std::optional<FenceKey>& kind) {
      const bool newer = !kind || (kind != view.holder && key.incarnation > kind->incarnation);
      if (registrant.holds || newer) kind = key;
    };
    if (key.node != self.node) {
      offer_to(view.peer);
    } else {
      offer_to(registrant.host_identifier == identifier ? view.own : view.former);
    }
  }
  return view;
}

}  // namespace drydock
