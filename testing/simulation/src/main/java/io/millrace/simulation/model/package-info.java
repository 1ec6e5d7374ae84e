/// The model of the shared topics. It is fed only by requests and responses, and checks the
/// clusters against the promises that they made before each command.
@NullMarked
package io.millrace.simulation.model;

import org.jspecify.annotations.NullMarked;
