// The names and types of the arguments of system calls, for the log.
#pragma once

#include <string>
#include <vector>

#include "sim/traced/errors.hpp"

namespace drydock::sim::traced {

struct Parameter {
  enum class Type : char {
    integer = 'i',
    wide = 'l',  // A signed number of 64 bits.
    hexadecimal = 'x',
    octal = 'o',
    text = 's',
    texts = 'a',       // An array of texts that ends with a null pointer.
    time = 't',        // A struct timespec.
    address = 'n',     // A struct sockaddr, whose length is the next argument.
    bytes_in = 'b',    // Their length is the next argument.
    buffers_in = 'v',  // An array of struct iovec, whose length is the next argument.
    message_in = 'm',  // A struct msghdr.
    bytes_out = 'B',   // For this type and the next two, the result is the number of bytes.
    buffers_out = 'V',
    message_out = 'M',
  };
  std::string name;
  Type type;
};

// A call without a signature has six parameters, from "arg1" to "arg6".
const std::vector<Parameter>& parameters_of(Word number);

}  // namespace drydock::sim::traced
