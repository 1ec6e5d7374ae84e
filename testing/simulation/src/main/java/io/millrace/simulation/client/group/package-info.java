/// Consumer groups of both protocols: their members, what these do with the records that they are
/// assigned, and the offsets that they commit.
@NullMarked
package io.millrace.simulation.client.group;

import org.jspecify.annotations.NullMarked;
