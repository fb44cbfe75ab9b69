cmake_minimum_required(VERSION 4.4)
project(examples CXX)

find_package(Drydock 0.3 REQUIRED COMPONENTS blocking)
find_package(SQLite3 REQUIRED)

foreach(name wal lease rocksdb)
  add_executable(${name} ${name}.cpp)
  target_link_libraries(${name} Drydock::drydock)
endforeach()

add_executable(sqlite sqlite.cpp)
target_link_libraries(sqlite Drydock::blocking SQLite::SQLite3)
