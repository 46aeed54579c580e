package com.acme.shop;

/** Plain Spring: the annotations do nothing. */
class ShopUnwovenIT extends ShopTests {
    ShopUnwovenIT() {
        super(Way.UNWOVEN);
    }
}
