import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.common.CompositeCustomizer;
import io.github.resilience4j.common.circuitbreaker.configuration.CommonCircuitBreakerConfigurationProperties;
import io.github.resilience4j.common.ratelimiter.configuration.CommonRateLimiterConfigurationProperties;
import io.github.resilience4j.common.retry.configuration.CommonRetryConfigurationProperties;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.retry.Retry;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/** Resilience4j's circuit breaker, retry and rate limiter, with the settings of an instance in application.yml. */
final class Resilience4j {
  /** What each failure throws. A list of exceptions in the settings may name these keys. */
  static final Map<String, Exception> FAILURES =
      Map.of("timeout", new TimeoutException(), "rejected", new RejectedExecutionException(),
          "unavailable", new ConnectException(), "error", new IllegalStateException(),
          "aborted", new BrokenBarrierException(), "conflict", new ConcurrentModificationException());

  public static void main(String[] arguments) throws Exception {
    Protocol.serve("resilience4j-" + arguments[0], Resilience4j::create);
  }

  static Protocol.Policy create(Map<String, String> settings) throws Exception {
    var modules = settings.keySet().stream().map(key -> key.split("\\.")[0]).distinct().toList();
    Protocol.needsSeeds = settings.keySet().stream().anyMatch(key -> key.toLowerCase(Locale.ROOT).contains("random"));
    return switch (String.join(",", modules)) {
      case "circuitbreaker" -> guard(breaker(settings));
      case "retry" -> guard(retry(settings));
      case "ratelimiter" -> guard(limiter(settings));
      default -> throw new IllegalArgumentException("give each layer one of `circuitbreaker`, `retry` and `ratelimiter`");
    };
  }

  static CircuitBreaker breaker(Map<String, String> settings) throws Exception {
    var own = fill(new CommonCircuitBreakerConfigurationProperties.InstanceProperties(), "circuitbreaker", settings);
    var all = new CommonCircuitBreakerConfigurationProperties();
    return CircuitBreaker.of("plugin", all.createCircuitBreakerConfig("plugin", own, new CompositeCustomizer<>(List.of())));
  }

  static Retry retry(Map<String, String> settings) throws Exception {
    var own = fill(new CommonRetryConfigurationProperties.InstanceProperties(), "retry", settings);
    var all = new CommonRetryConfigurationProperties();
    return Retry.of("plugin", all.createRetryConfig(own, new CompositeCustomizer<>(List.of()), "plugin"));
  }

  static RateLimiter limiter(Map<String, String> settings) throws Exception {
    var own = fill(new CommonRateLimiterConfigurationProperties.InstanceProperties(), "ratelimiter", settings);
    var all = new CommonRateLimiterConfigurationProperties();
    return RateLimiter.of("plugin", all.createRateLimiterConfig(own, new CompositeCustomizer<>(List.of()), "plugin"));
  }

  private static Protocol.Policy guard(CircuitBreaker breaker) {
    return new Protocol.Policy() {
      @Override
      public Protocol.Call admit() {
        if (!breaker.tryAcquirePermission()) return null;
        long start = Simulated.nanoTime();
        return outcome -> {
          long duration = Simulated.nanoTime() - start;
          if (outcome.equals("cancelled")) breaker.releasePermission();
          else if (FAILURES.containsKey(outcome)) breaker.onError(duration, NANOSECONDS, FAILURES.get(outcome));
          else breaker.onSuccess(duration, NANOSECONDS);
          return false;
        };
      }

      @Override
      public String state() {
        return switch (breaker.getState()) {
          case OPEN, FORCED_OPEN -> " open";
          case HALF_OPEN -> " half_open";
          default -> " closed";
        };
      }
    };
  }

  private static Protocol.Policy guard(Retry retry) {
    return () -> {
      var context = retry.asyncContext();
      return outcome -> {
        long millis = FAILURES.containsKey(outcome) ? context.onError(FAILURES.get(outcome)) : -1;
        Simulated.sleep(Math.max(millis, 0));
        return millis >= 0;
      };
    };
  }

  private static Protocol.Policy guard(RateLimiter limiter) {
    return () -> limiter.acquirePermission() ? outcome -> false : null;
  }

  /** Calls the setter of each of a module's settings, as Spring does. */
  static <T> T fill(T properties, String module, Map<String, String> settings) throws Exception {
    var values = new HashMap<String, List<String>>();
    settings.forEach((path, value) -> {
      String[] keys = path.split("\\.");
      if (keys[0].equals(module) && keys.length > 1) values.computeIfAbsent(keys[1], key -> new ArrayList<>()).add(value);
    });
    for (var setting : values.entrySet()) {
      String key = setting.getKey();
      Method setter = Arrays.stream(properties.getClass().getMethods())
          .filter(method -> method.getName().equalsIgnoreCase("set" + key.replace("-", "")))
          .findAny()
          .orElseThrow(() -> new IllegalArgumentException("`" + module + "` has no setting `" + key + "`"));
      try {
        setter.invoke(properties, convert(setting.getValue(), setter.getParameterTypes()[0]));
      } catch (InvocationTargetException | ClassNotFoundException | NoSuchMethodException | IllegalArgumentException refusal) {
        throw new IllegalArgumentException("`" + key + "` is invalid: " + (refusal.getCause() == null ? refusal : refusal.getCause()));
      }
    }
    return properties;
  }

  private static Object convert(List<String> values, Class<?> type) throws Exception {
    String value = values.get(0);
    if (type == Duration.class) {
      boolean hasUnit = value.endsWith("ns");
      return hasUnit ? Duration.ofNanos(Long.parseLong(value.replace("ns", ""))) : Duration.ofMillis(Long.parseLong(value));
    }
    Class<?> boxed = MethodType.methodType(type).wrap().returnType();
    if (type != Class[].class) return boxed.getMethod("valueOf", String.class).invoke(null, value);
    var classes = new ArrayList<Class<?>>();
    for (String name : values) {
      if (!name.isEmpty()) classes.add(FAILURES.containsKey(name) ? FAILURES.get(name).getClass() : Class.forName(name));
    }
    return classes.toArray(new Class<?>[0]);
  }
}
