/// The management API as clients and brokers share it: operations, their JSON encoding, their
/// transport over the Kafka protocol, and their OpenAPI description.
@NullMarked
package io.millrace.admin.api;

import org.jspecify.annotations.NullMarked;
