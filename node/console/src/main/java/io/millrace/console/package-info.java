/// The web console of a cluster, served by a node: what is wrong, what lies in topics, who lags,
/// and changes with their plan first.
///
/// A browser's calls arrive in `http`, are judged by the rights of who signed in, and are answered
/// by one handler each. Nothing of a node needs the console.
///
/// ## Data in the browser
///
/// | choice | instead of | because |
/// |---|---|---|
/// | TanStack Query (MIT, about 15 KB compressed), with one cache per sign-in | a poller of our own with a global cache | the cache ends with the session, and one invalidation reloads every list after a change |
/// | the node sends each list's coverage, and one component draws it | an empty text in each page | only the node knows whether a list is cut, filtered, forbidden or failed |
/// | the result of a change is drawn outside the page | inside its dialog | a deletion removes the page, and with it the undo command |
/// | Vite's proxy to a `dev` node | a mock server | a mock repeats the API, and drifts from it |
@NullMarked
package io.millrace.console;

import org.jspecify.annotations.NullMarked;
