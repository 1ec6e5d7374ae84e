/// `millrace user`: the users that sign in by SCRAM. The cluster's metadata keeps them.
///
/// A password comes from a prompt, a file or standard input. It is no argument, since every user of
/// the machine can read the arguments of a process.
@NullMarked
package io.millrace.cli.user;

import org.jspecify.annotations.NullMarked;
