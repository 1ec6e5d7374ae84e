/// A client for the REST API of any Kafka Connect cluster.
@NullMarked
package io.millrace.connect.rest;

import org.jspecify.annotations.NullMarked;
