#include "scenarios/src/experiment/crossed_entries.hpp"

#include <fmt/format.h>

#include <string>

namespace drydock::scenarios {
namespace {

// Adds the members of `part`. Plans are appended, and conditions must all hold.
void add_entry_part(const Json& part, Json& entry) {
  for (const auto& [key, value] : part.items()) {
    Json& own = entry[key];
    if (key == "plan") {
      for (const Json& fault : value) own.push_back(fault);
    } else if (key == "if" && own.is_string()) {
      own = own.get<std::string>() + " and " + value.get<std::string>();
    } else if (key == "set") {
      own.update(value);
    } else {
      own = value;
    }
  }
}

// Replaces each @NAME with the member of that name. A name that stands alone keeps its type.
void fill_placeholders(const Json& entry, Json& json) {
  if (json.is_structured()) {
    for (Json& part : json) fill_placeholders(entry, part);
  }
  for (const auto& [key, value] : entry.items()) {
    if (!json.is_string() || !key.starts_with('@')) continue;
    std::string text = json;
    if (const std::size_t at = text.find(key); at != std::string::npos)
      json = text == key ? value : Json(text.replace(at, key.size(), value.get<std::string>()));
  }
}

}  // namespace

Json crossed_entries(const Json& file) {
  Json entries = Json::object();
  for (const auto& [fault_name, fault] : file.at("faults").items()) {
    for (const auto& [role_name, role] : file.at("roles").items()) {
      for (const auto& [state_name, aim] : fault.at(role_name).items()) {
        Json entry = {{"informs", true}};
        for (const Json& part : {role, fault, file.at("states").at(state_name), aim})
          add_entry_part(part, entry);
        Json& filled = entries[fmt::format("{}-{}-{}", state_name, role_name, fault_name)];
        for (const auto& [key, value] : entry.items()) {
          if (!key.starts_with('@') && !file.at("roles").contains(key))
            fill_placeholders(entry, filled[key] = value);
        }
      }
    }
  }
  return entries;
}

}  // namespace drydock::scenarios
