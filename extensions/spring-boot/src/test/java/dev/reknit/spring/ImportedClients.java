package dev.reknit.spring;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.service.registry.ImportHttpServices;

/** Declares the shop's HTTP client in the way that only Spring Boot 4 has. */
@ImportHttpServices(ShopTest.Exchange.class)
class ImportedClients {
    @Bean
    RestClientHttpServiceGroupConfigurer address(@Value("${neighbour}") String url) {
        return groups -> groups.forEachClient((group, client) -> client.baseUrl(url));
    }
}
