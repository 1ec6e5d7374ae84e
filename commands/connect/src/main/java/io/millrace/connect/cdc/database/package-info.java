/// The databases that `millrace cdc` captures: their catalogs, preflight checks and log positions.
@NullMarked
package io.millrace.connect.cdc.database;

import org.jspecify.annotations.NullMarked;
