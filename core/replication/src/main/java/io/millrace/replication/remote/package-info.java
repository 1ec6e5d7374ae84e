/// What a replica asks of tiered storage, which the module `tiering` provides.
@NullMarked
package io.millrace.replication.remote;

import org.jspecify.annotations.NullMarked;
