/// The web console of a cluster, served by a node: what is wrong, what lies in topics, who lags,
/// and changes with their plan first.
///
/// A browser's calls arrive in `http`, are judged by the rights of who signed in, and are answered
/// by one handler each. Nothing of a node needs the console.
@NullMarked
package io.millrace.console;

import org.jspecify.annotations.NullMarked;
