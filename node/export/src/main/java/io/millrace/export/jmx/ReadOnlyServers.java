package io.millrace.export.jmx;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.rmi.server.RemoteServer;
import java.rmi.server.ServerNotActiveException;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;
import javax.security.auth.Subject;
import org.jspecify.annotations.Nullable;

/// Builds MBean servers that remote clients without a user can only read. The JVM's own MBeans can
/// write files and load agents, and the JVM applies its access file only to authenticated users.
///
/// The launcher names this class in `javax.management.builder.initial`.
public final class ReadOnlyServers extends MBeanServerBuilder {

  @Override
  public MBeanServer newMBeanServer(
      String defaultDomain, @Nullable MBeanServer outer, MBeanServerDelegate delegate) {
    MBeanServer server = super.newMBeanServer(defaultDomain, outer, delegate);
    return (MBeanServer)
        Proxy.newProxyInstance(
            MBeanServer.class.getClassLoader(),
            new Class<?>[] {MBeanServer.class},
            (_, method, arguments) -> {
              if (mayChange(method, arguments) && isAnonymousRemoteCall()) {
                throw new SecurityException("JMX is read-only without authentication");
              }
              try {
                return method.invoke(server, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static boolean mayChange(Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "createMBean", "unregisterMBean", "setAttribute", "setAttributes" -> true;
      // Thread dumps are operations, but change nothing.
      case "invoke" ->
          !(String.valueOf(arguments[0]).equals("java.lang:type=Threading")
              && String.valueOf(arguments[1]).matches("(get|find|dump)\\w+"));
      default -> false;
    };
  }

  private static boolean isAnonymousRemoteCall() {
    try {
      RemoteServer.getClientHost();
      return Subject.current() == null;
    } catch (ServerNotActiveException _) {
      return false;
    }
  }
}
