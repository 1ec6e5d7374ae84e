/// Producers and consumers of tiered topics.
@NullMarked
package io.millrace.simulation.client.tier;

import org.jspecify.annotations.NullMarked;
