/// `millrace demo regions`: failover and failback between three linked clusters, with an account of
/// every record.
@NullMarked
package io.millrace.demo.regions;

import org.jspecify.annotations.NullMarked;
