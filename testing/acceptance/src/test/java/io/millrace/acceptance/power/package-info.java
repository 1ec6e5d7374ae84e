/// Power cuts on real ext4 and XFS: what was acknowledged, or seen by a consumer, is still there
/// afterwards. The nodes run on [machines][io.millrace.acceptance.harness.Machine] with loop
/// devices, and sync as they do by default.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.power;
