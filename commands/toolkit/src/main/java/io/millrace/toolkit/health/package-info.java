/// Collects a cluster's health findings, and checks whether nodes can be stopped.
@NullMarked
package io.millrace.toolkit.health;

import org.jspecify.annotations.NullMarked;
