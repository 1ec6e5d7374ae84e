/// The clients of a program's shared topics. They record their responses in the model.
@NullMarked
package io.millrace.simulation.client.application;

import org.jspecify.annotations.NullMarked;
