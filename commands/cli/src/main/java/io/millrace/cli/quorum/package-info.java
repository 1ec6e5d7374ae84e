/// `millrace quorum`: the controllers that vote, and how one joins or leaves.
@NullMarked
package io.millrace.cli.quorum;

import org.jspecify.annotations.NullMarked;
