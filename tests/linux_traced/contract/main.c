#include "contract.h"

void show(const char* test, const char* expression, long value) {
  printf("%s: %s = %ld %s\n", test, expression, value, value == -1 ? strerror(errno) : "");
}

void show_file(const char* path) {
  FILE* const file = fopen(path, "r");
  printf("%s has ", path);
  for (int each; (each = fgetc(file)) != EOF;) putchar(each == 0 ? '0' : each);
  putchar('\n');
  fclose(file);
}

int create_file(const char* path, const char* text) {
  const int file = open(path, O_RDWR | O_CREAT | O_TRUNC, 0666);
  if (write(file, text, strlen(text)) < 0) abort();
  return file;
}

pthread_t start_thread(void* (*body)(void*), void* argument) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, body, argument) != 0) abort();
  return thread;
}

long join_thread(pthread_t thread) {
  void* result = NULL;
  pthread_join(thread, &result);
  return (long)result;
}

static void* outlive_main(void* main_thread) {
  SHOW(join_thread((pthread_t)main_thread));
  puts("end of the contracts");
  exit(0);
}

int main(int count, char** arguments) {
  setlinebuf(stdout);  // A child must not inherit unwritten lines.
  if (count > 1) return run_as_helper(arguments);
  for (int inherited = 3; inherited < 64; ++inherited) close(inherited);
  for (int number = 1; number < SIGSYS; ++number) signal(number, SIG_DFL);  // nohup(1) ignores one.
  umask(022);
  file_contracts();
  mapping_contracts();
  process_contracts();
  network_contracts();
  frequent_contracts();
  child_contracts();
  exec_contracts();
  sharing_contracts();
  link_contracts();
  unix_contracts();
  start_thread(outlive_main, (void*)pthread_self());
  pthread_exit((void*)7);
}
