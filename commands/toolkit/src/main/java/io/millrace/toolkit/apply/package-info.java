/// Makes a cluster match its files, through Kafka's admin API and with the caller's own rights.
///
/// A run reads a [ClusterView], the [Planner] turns the differences into steps, and the
/// [StepWriter] sends them. No state is kept between runs, so an interrupted one can be repeated.
@NullMarked
package io.millrace.toolkit.apply;

import org.jspecify.annotations.NullMarked;
