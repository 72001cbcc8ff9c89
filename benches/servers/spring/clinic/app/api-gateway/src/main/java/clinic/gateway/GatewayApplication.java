package clinic.gateway;

import io.netty.resolver.DefaultAddressResolverGroup;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.gateway.config.HttpClientCustomizer;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class GatewayApplication {
    public static void main(String[] args) { SpringApplication.run(GatewayApplication.class, args); }

    /** Netty's own resolver would ignore the JVM's hosts file. */
    @Bean
    HttpClientCustomizer jvmResolver() { return client -> client.resolver(DefaultAddressResolverGroup.INSTANCE); }
}
