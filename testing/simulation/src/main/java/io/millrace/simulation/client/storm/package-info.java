/// Applications that overload a broker or fill its budgets, and one that must continue beside them.
@NullMarked
package io.millrace.simulation.client.storm;

import org.jspecify.annotations.NullMarked;
