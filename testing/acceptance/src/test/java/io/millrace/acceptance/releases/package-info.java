/// The stored data of every release, and the responses of the latest one to scripts. Today's build
/// must still open that data, and give those responses.
///
/// [Recording][io.millrace.acceptance.releases.Recording] writes a commit's files below
/// `src/test/resources/releases/`, with that commit's own distribution. The tests of this package
/// then run for every commit that has files there.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.releases;
