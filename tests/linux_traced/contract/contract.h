// A program that prints the results of system calls. Its output must be the same on Linux and in
// the simulator. It works in an empty current directory.
#pragma once

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { kPage = 4096 };

// Prints the expression and its value, and errno after -1.
#define SHOW(expression) show(__func__, #expression, (long)(expression))
void show(const char* test, const char* expression, long value);
void show_file(const char* path);
int create_file(const char* path, const char* text);
pthread_t start_thread(void* (*body)(void*), void* argument);
long join_thread(pthread_t thread);

// Runs `body` in a child, which then exits with 0.
pid_t start_child(void (*body)(void));
// Waits for the child, and returns its exit status, or 1000 plus its fatal signal.
long end_of(pid_t child);
// The program runs this instead of the contracts if it has arguments.
int run_as_helper(char** arguments);

void child_contracts(void);
void exec_contracts(void);
void file_contracts(void);
void frequent_contracts(void);
void link_contracts(void);
void mapping_contracts(void);
void network_contracts(void);
void process_contracts(void);
void sharing_contracts(void);
void unix_contracts(void);
