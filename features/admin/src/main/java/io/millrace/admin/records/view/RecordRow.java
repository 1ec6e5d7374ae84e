package io.millrace.admin.records.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.admin.records.value.Shown;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as the pages get it.
///
/// @param offset text, since a browser rounds large numbers
/// @param timeOf `producer` or `broker`
/// @param keyQuery the search for its key; null if the key is null, masked or too long
/// @param transaction `aborted` or `open`; null for a record that all consumers get
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RecordRow(
    int partition,
    String offset,
    long time,
    String timeOf,
    Shown key,
    @Nullable String keyQuery,
    Shown value,
    List<Header> headers,
    long size,
    @Nullable String transaction) {

  public record Header(String name, Shown value) {}
}
