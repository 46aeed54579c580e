package com.acme.shop;

import dev.reknit.Retry;
import java.io.IOException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class Prices {
    private int calls;

    @Retry
    @GetMapping("/price")
    String fetch() throws IOException {
        if (++calls < 3) {
            throw new IOException("busy");
        }
        return "995";
    }
}
