/// `millrace health`: what is wrong with a cluster, how bad it is, and what to do about it.
@NullMarked
package io.millrace.cli.health;

import org.jspecify.annotations.NullMarked;
