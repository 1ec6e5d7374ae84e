/// What a node knows of itself before it joins: its settings for the control plane, its addresses,
/// and the identity that its directories hold.
@NullMarked
package io.millrace.metadata.config;

import org.jspecify.annotations.NullMarked;
