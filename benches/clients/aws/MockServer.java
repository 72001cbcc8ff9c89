import java.io.ByteArrayInputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpResponse;

/** Takes the place of the SDK's HTTP client, and responds as SQS would. It opens no socket. */
final class MockServer implements SdkHttpClient {
    private final Scenario scenario;
    private final DoubleSupplier clock;
    private final SplittableRandom random;
    private int attempts;
    private double tokens;
    private double refilledAt;

    /** The clock gives the seconds since the start of the run. */
    MockServer(Scenario scenario, DoubleSupplier clock, SplittableRandom random) {
        this.scenario = scenario;
        this.clock = clock;
        this.random = random;
        this.tokens = scenario.rateLimit();
    }

    synchronized int attempts() {
        return attempts;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws InterruptedIOException {
                return serve();
            }

            @Override
            public void abort() {}
        };
    }

    @Override
    public void close() {}

    private HttpExecuteResponse serve() throws InterruptedIOException {
        if (!admit()) {
            return response(400, "{\"__type\": \"ThrottlingException\"}");
        }
        try {
            Thread.sleep(scenario.serviceMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        return fails() ? response(500, "{\"__type\": \"InternalFailure\"}") : response(200, "{}");
    }

    /** Counts an attempt, and takes a token for it if the server has a rate limit. */
    private synchronized boolean admit() {
        attempts++;
        double limit = scenario.rateLimit();
        if (limit == 0) {
            return true;
        }
        double now = clock.getAsDouble();
        tokens = Math.min(limit, tokens + (now - refilledAt) * limit);
        refilledAt = now;
        if (tokens < 1) {
            return false;
        }
        tokens -= 1;
        return true;
    }

    private synchronized boolean fails() {
        return scenario.hasFaultAt(clock.getAsDouble()) && random.nextDouble() < scenario.errorRatio();
    }

    private static HttpExecuteResponse response(int status, String json) {
        var body = new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8));
        return HttpExecuteResponse.builder()
                .response(SdkHttpResponse.builder().statusCode(status).build())
                .responseBody(AbortableInputStream.create(body))
                .build();
    }
}
