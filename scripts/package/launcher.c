/*
 * Starts a command of Rollcall with the Node.js of its package, wherever the package is unpacked.
 *
 * A shell script would change the environment that `register`, `lock` and `work` pass on: dash drops
 * names such as `spring.profiles.active`, and shells set PWD or SHLVL. This program replaces itself
 * with Node.js, so the pid and the signals need no forwarding either.
 *
 * The compiler gets COMMAND, the name of the command, as a string.
 */

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The exit code of a shell for a program that cannot be run. */
static constexpr int CANNOT_RUN = 126;

static int fail(const char *action, const char *subject, const char *advice) {
  fprintf(stderr, COMMAND " cannot %s %s (%s); %s.\n", action, subject, strerror(errno), advice);
  return CANNOT_RUN;
}

int main(int argc, char **argv) {
  char *self = realpath("/proc/self/exe", nullptr);
  if (self == nullptr) return fail("read", "/proc/self/exe", "mount /proc");
  const char *root = dirname(dirname(self));

  /* Node.js, the script, the arguments after argv[0], and the null pointer. */
  char **words = calloc(argc + 3, sizeof *words);
  if (words == nullptr || asprintf(&words[0], "%s/node/bin/node", root) < 0 ||
      asprintf(&words[1], "%s/packages/cli/bin/" COMMAND ".js", root) < 0) {
    return fail("allocate", "its arguments", "free some memory");
  }
  for (int index = 1; index < argc; index += 1) words[index + 1] = argv[index];

  execv(words[0], words);
  return fail("start", words[0], "link to the command in its folder instead of copying it, or install the package again");
}
