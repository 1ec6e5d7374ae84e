/// Consumer groups of both protocols: their members, and the offsets that these commit.
@NullMarked
package io.millrace.simulation.client.group;

import org.jspecify.annotations.NullMarked;
