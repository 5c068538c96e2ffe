;; Adds up the products of two vectors of 32-bit floats, as `dotProduct` in distance.ts does.
;; It computes with 64 bits, two numbers with one instruction. It must add in the same order as distance.ts, to round in the same way.
(module
  ;; The parameters are addresses in bytes. The other variables start at 0.
  (func (export "sum") (param $a i32) (param $b i32) (param $endOfA i32) (result f64)
    (local $sum f64) (local $number f64) (local $pair v128)
    (local $sums0 v128) (local $sums1 v128) (local $sums2 v128) (local $sums3 v128)

    ;; Take eight numbers at a time, into four pairs of sums that do not wait for each other.
    (if (i32.le_u (i32.add (local.get $a) (i32.const 32)) (local.get $endOfA))
      (then
        (loop $eightNumbers
          (local.set $sums0
            (f64x2.add
              (local.get $sums0)
              (f64x2.mul
                (f64x2.promote_low_f32x4 (v128.load64_zero align=4 (local.get $a)))
                (f64x2.promote_low_f32x4 (v128.load64_zero align=4 (local.get $b))))))

          (local.set $sums1
            (f64x2.add
              (local.get $sums1)
              (f64x2.mul
                (f64x2.promote_low_f32x4 (v128.load64_zero offset=8 align=4 (local.get $a)))
                (f64x2.promote_low_f32x4 (v128.load64_zero offset=8 align=4 (local.get $b))))))

          (local.set $sums2
            (f64x2.add
              (local.get $sums2)
              (f64x2.mul
                (f64x2.promote_low_f32x4 (v128.load64_zero offset=16 align=4 (local.get $a)))
                (f64x2.promote_low_f32x4 (v128.load64_zero offset=16 align=4 (local.get $b))))))

          (local.set $sums3
            (f64x2.add
              (local.get $sums3)
              (f64x2.mul
                (f64x2.promote_low_f32x4 (v128.load64_zero offset=24 align=4 (local.get $a)))
                (f64x2.promote_low_f32x4 (v128.load64_zero offset=24 align=4 (local.get $b))))))

          (local.set $a (i32.add (local.get $a) (i32.const 32)))
          (local.set $b (i32.add (local.get $b) (i32.const 32)))
          (br_if $eightNumbers (i32.le_u (i32.add (local.get $a) (i32.const 32)) (local.get $endOfA))))))

    ;; Add up the eight sums.
    (local.set $pair
      (f64x2.add (f64x2.add (f64x2.add (local.get $sums0) (local.get $sums1)) (local.get $sums2)) (local.get $sums3)))
    (local.set $sum (f64.add (f64x2.extract_lane 0 (local.get $pair)) (f64x2.extract_lane 1 (local.get $pair))))

    ;; Take the remaining numbers one by one.
    (if (i32.le_u (i32.add (local.get $a) (i32.const 4)) (local.get $endOfA))
      (then
        (loop $oneNumber
          (local.set $sum
            (f64.add
              (local.get $sum)
              (f64.mul
                (f64.promote_f32 (f32.load (local.get $a)))
                (f64.promote_f32 (f32.load (local.get $b))))))

          (local.set $a (i32.add (local.get $a) (i32.const 4)))
          (local.set $b (i32.add (local.get $b) (i32.const 4)))
          (br_if $oneNumber (i32.le_u (i32.add (local.get $a) (i32.const 4)) (local.get $endOfA))))))

    (local.get $sum))

  ;; It grows from 0 pages to just below 4 GiB, so that no address overflows.
  (memory (export "memory") 0 65535))
