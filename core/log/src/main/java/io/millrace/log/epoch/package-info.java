/// The leader epochs of a log: which epoch began at which offset, in memory and in
/// `leader-epoch-checkpoint`.
@NullMarked
package io.millrace.log.epoch;

import org.jspecify.annotations.NullMarked;
