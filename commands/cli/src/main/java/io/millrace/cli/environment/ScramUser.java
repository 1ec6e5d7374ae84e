package io.millrace.cli.environment;

/// A user to create when the cluster is formatted.
public record ScramUser(String mechanism, String name, String password) {
  @Override
  public String toString() {
    return name + " (" + mechanism + ")";
  }
}
